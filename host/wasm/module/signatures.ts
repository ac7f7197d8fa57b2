/** The types of the functions that a module exports: the JavaScript API does not tell them. */
import { Cursor, SECTION, sectionsOf, type Section } from './binary.ts';

const TYPES = new Map([
  [0x7f, 'i32'],
  [0x7e, 'i64'],
  [0x7d, 'f32'],
  [0x7c, 'f64'],
  [0x7b, 'v128'],
]);
const FUNCTION_TYPE = 0x60;
const FUNCTION = 0;

/** By name, such as `(i32, i32) -> i32`. `bytes` is a valid module that imports only functions. */
export function signaturesOf(bytes: Uint8Array): ReadonlyMap<string, string> {
  const sections = sectionsOf(bytes);
  const within = <T>(id: number, read: (cursor: Cursor) => T): readonly T[] => {
    const section: Section | undefined = sections.find((each) => each.id === id);
    if (section === undefined) return [];
    const cursor = new Cursor(bytes, section.from);
    return Array.from({ length: cursor.count() }, () => read(cursor));
  };
  const types = within(SECTION.type, typeOf);
  const functions = [
    ...within(SECTION.import, (cursor) => {
      cursor.name();
      cursor.name();
      cursor.byte();
      return cursor.count();
    }),
    ...within(SECTION.function, (cursor) => cursor.count()),
  ];
  const exported = within(SECTION.export, (cursor): readonly [string, string][] => {
    const name = cursor.name();
    const kind = cursor.byte();
    const number = cursor.count();
    return kind === FUNCTION ? [[name, types[functions[number]!]!]] : [];
  });
  return new Map(exported.flat());
}

function typeOf(cursor: Cursor): string {
  // Types of other sorts come with garbage collection, and none of them is a function that we call.
  if (cursor.byte() !== FUNCTION_TYPE) return 'unknown';
  const list = (): string =>
    Array.from({ length: cursor.count() }, () => TYPES.get(cursor.byte()) ?? 'a reference').join(
      ', ',
    );
  const parameters = list();
  return `(${parameters}) -> ${list() || 'nothing'}`;
}
