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
