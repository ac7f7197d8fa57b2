/** Lists the members of the union types in an API report. */
import { parseSync, type BindingIdentifier, type TsType, type TsTypeElement } from '@swc/core';

/** By the name of a type, or of an interface and its property. */
export type Unions = Record<string, string[]>;

/** The properties that tell the members of a union of objects apart. */
const TAGS = ['type', 'kind', 'code', 'name', 'do'];

/** The report adds a number to a name that two modules use. */
const unnumbered = (name: string): string => name.replace(/_\d+$/, '');

function propertiesOf(elements: readonly TsTypeElement[]): [string, TsType][] {
  return elements.flatMap((each) =>
    each.type === 'TsPropertySignature' && 'value' in each.key && each.typeAnnotation
      ? [[String(each.key.value), each.typeAnnotation.typeAnnotation]]
      : [],
  );
}

function nameOf(type: TsType): string {
  if (type.type === 'TsTypeQuery') return `typeof ${Reflect.get(type.exprName, 'value')}`;
  return type.type === 'TsTypeReference' ? Reflect.get(type.typeName, 'value') : '';
}

export function unionsIn(report: string): Unions {
  const types = new Map<string, TsType>();
  const interfaces = new Map<string, [string, TsType][]>();
  // The rest of the report, such as a class without bodies, is not valid TypeScript.
  const blocks = report
    .split(/^(?=(?:type|interface|const|class|abstract|function|declare|export|enum) |```)/m)
    .filter((block) => /^(?:type|interface|const \w+:) ?/.test(block))
    .map((block) => `declare ${block}`);
  for (const node of parseSync(blocks.join(''), { syntax: 'typescript' }).body) {
    if (node.type === 'TsTypeAliasDeclaration') types.set(node.id.value, node.typeAnnotation);
    if (node.type === 'TsInterfaceDeclaration') {
      interfaces.set(node.id.value, propertiesOf(node.body.body));
    }
    if (node.type === 'VariableDeclaration') {
      const id = node.declarations[0]!.id as BindingIdentifier;
      types.set(`typeof ${id.value}`, id.typeAnnotation!.typeAnnotation);
    }
  }

  const fieldsOf = (type: TsType): [string, TsType][] => {
    if (type.type === 'TsTypeLiteral') return propertiesOf(type.members);
    if (type.type === 'TsParenthesizedType') return fieldsOf(type.typeAnnotation);
    const named = types.get(nameOf(type));
    return named === undefined ? (interfaces.get(nameOf(type)) ?? []) : fieldsOf(named);
  };
  const membersOf = (type: TsType): string[] => {
    if (type.type === 'TsLiteralType') return [String(Reflect.get(type.literal, 'value'))];
    if ('types' in type) return type.types.flatMap(membersOf);
    if (type.type === 'TsTupleType') return type.elemTypes.flatMap(({ ty }) => membersOf(ty));
    if (type.type === 'TsTypeOperator' && type.op === 'keyof') {
      return fieldsOf(type.typeAnnotation).map(([key]) => key);
    }
    if (type.type === 'TsTypeOperator' || type.type === 'TsParenthesizedType') {
      return membersOf(type.typeAnnotation);
    }
    if (type.type === 'TsIndexedAccessType') {
      const [fields, keys] = [fieldsOf(type.objectType), membersOf(type.indexType)];
      if (fields.length === 0) return membersOf(type.objectType);
      const chosen = fields.filter(([key]) => keys.length === 0 || keys.includes(key));
      return chosen.flatMap(([, value]) => membersOf(value));
    }
    const named = types.get(nameOf(type));
    if (named !== undefined) return membersOf(named);
    const tag = fieldsOf(type).find(([key]) => TAGS.includes(key))?.[1];
    return tag === undefined ? [] : membersOf(tag);
  };

  const aliases = [...types].filter(([name]) => !name.startsWith('typeof '));
  const properties = [...interfaces].flatMap(([owner, fields]) =>
    fields
      .filter(([, type]) => type.type === 'TsUnionType')
      .filter(([, type]) => JSON.stringify(type).includes('StringLiteral'))
      .map(([key, type]) => [`${unnumbered(owner)}.${key}`, type] as const),
  );
  const unions: Unions = {};
  for (const [name, type] of [...aliases, ...properties]) {
    const members = new Set([...(unions[unnumbered(name)] ?? []), ...membersOf(type)]);
    if (members.size > 1) unions[unnumbered(name)] = [...members].toSorted();
  }
  return unions;
}
