/** Compares the declarations of two API reports, member by member. */
import { parse } from '@babel/parser';

/** The fields of Babel's nodes that this module reads. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly id?: { readonly name: string };
  readonly key?: Node;
  readonly optional?: boolean;
  readonly abstract?: boolean;
  readonly declarations?: readonly Node[];
}

interface Member {
  readonly owner: string;
  /** Its declaration, with `{}` for each list of members. Overloads and types of one name have one text each. */
  readonly texts: string[];
  /** Whether a program that creates its owner must supply it. */
  readonly isRequired: boolean;
}

const MEMBER_LISTS = ['TSInterfaceBody', 'TSTypeLiteral', 'ClassBody'];

function childrenOf(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((each): each is Node => typeof (each as Partial<Node> | null)?.type === 'string')
    .toSorted((a, b) => a.start - b.start);
}

function listsIn(node: Node): Node[] {
  return MEMBER_LISTS.includes(node.type) ? [node] : childrenOf(node).flatMap(listsIn);
}

/** Drops comments, the layout, and the number that the report adds to a name that two modules use. */
function normalised(text: string): string {
  return text.replaceAll(/\/\*[^]*?\*\/|^ *\/\/.*|_\d+\b/gm, '').replaceAll(/\s+/g, ' ');
}

/** The keys are paths, such as `Shown.leader`, or `Effect[2].type` in the third object of a union. */
function membersIn(report: string): ReadonlyMap<string, Member> {
  const code = /^```ts$([^]*)^```$/m.exec(report)![1]!;
  const members = new Map<string, Member>();

  function add(node: Node, path: string, owner: string, isRequired: boolean): void {
    let [text, from] = ['', node.start];
    for (const [at, list] of listsIn(node).entries()) {
      text += `${code.slice(from, list.start)}{}`;
      from = list.end;
      for (const child of childrenOf(list)) {
        const name = child.key ? code.slice(child.key.start, child.key.end) : child.type;
        const mustSupply = list.type === 'ClassBody' ? child.abstract === true : !child.optional;
        add(child, `${path}${at === 0 ? '' : `[${at}]`}.${name}`, path, mustSupply);
      }
    }
    const texts = members.get(path)?.texts ?? [];
    texts.push(normalised(text + code.slice(from, node.end)));
    members.set(path, { owner, texts, isRequired });
  }

  const { program } = parse(code, {
    sourceType: 'module',
    plugins: [['typescript', { dts: true }]],
    attachComment: false,
    errorRecovery: true,
  });
  for (const node of program.body as readonly Node[]) {
    const { id } = node.declarations?.[0] ?? node;
    // A namespace only lists the exports of an entry point.
    if (id !== undefined && node.type !== 'TSModuleDeclaration')
      add(node, normalised(id.name), '', false);
  }
  return members;
}

function countOf(text: string, texts: readonly string[] = []): number {
  return texts.filter((each) => each === text).length;
}

/** Lists each released member that has changed or is gone, and each new one that programs must supply. */
export function changedMembers(released: string, current: string): string[] {
  const [before, now] = [membersIn(released), membersIn(current)];
  const changed = [...before].filter(([path, { texts }]) =>
    texts.some((text) => countOf(text, now.get(path)?.texts) < countOf(text, texts)),
  );
  const added = [...now].filter(
    ([path, { owner, isRequired }]) => isRequired && before.has(owner) && !before.has(path),
  );
  return [...changed, ...added].map(
    ([path]) => `${path}: ${now.get(path)?.texts.join(' ') ?? 'removed'}`,
  );
}
