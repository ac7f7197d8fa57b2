// An election as a reducer with its own interface. It votes twice, and `reboot` forgets the vote.
export function create(id, term, vote) {
  return { id, role: 'follower', term, vote, log: [] };
}

export function reboot(node) {
  return { ...node, vote: 0 };
}

export function reduce(node, event) {
  return event.type === 'Vote' ? onVote(node, event) : campaign(node);
}

function campaign(node) {
  const next = { ...node, role: 'candidate', term: node.term + 1, vote: node.id };
  return [next, { type: 'Vote', from: node.id, term: next.term }];
}

const isCurrent = (node, term) => term === node.term;

function onVote(node, { from, term }) {
  // These two copies are discarded.
  void { ...node, vote: from };
  const next = isCurrent(node, term) ? { ...node, vote: from } : node;
  void { ...node, vote: from };
  return [next, { type: 'Voted', term }];
}

// The same election changes a draft.
export function change(draft, event) {
  if (event.type === 'Vote') draft.vote = event.from;
  else Object.assign(draft, { role: 'candidate', term: draft.term + 1, vote: draft.id });
}

// Only the middle step is faulty, and it is the one that changes nothing.
export function restore({ id, term }) {
  const blank = create(id, 0, 0);
  const voted = withVote(blank, 0);
  const node = withTerm(voted, term);
  return node;
}

const withVote = (node, vote) => ({ ...node, vote });
const withTerm = (node, term) => ({ ...node, term });

export function delegate(node, event) {
  if (event.type !== 'Vote' || !isCurrent(node, event.term)) return campaign(node);
  return [withVote(node, event.from), { type: 'Voted', term: node.term }];
}
