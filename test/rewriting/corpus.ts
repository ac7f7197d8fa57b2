/**
 * Modules that exercise the syntax which a rewrite could break. Each exports a function whose result
 * is JSON. They are strings, because a formatter would remove the layouts that they test.
 */
const js = String.raw;
const TICK = '`';
const HOLE = '${';

export const CORPUS: Readonly<Record<string, string>> = {
  'casts.ts': js`
    type F = (n: number) => number;
    const a = ((n: number) => 2 * n) as F, b = (((n: number) => n + 1)) satisfies F;
    const c = <F>((n) => (n, n * 3)), d = ((n: number) => ({ n }))!;
    const o = { e: ((n: number) => n) as F };
    class K { f = ((n: number) => n) as F; static g = (async () => 1) as unknown }
    export default (h = ((n: number) => -n) as F) => {
      let i; i = (() => 1) as F;
      return [a(1), b(1), c(1), d(1), o.e(1), new K().f(1), h(1), i(0), a.name, o.e.name, h.name];
    };`,
  'parentheses.mjs': js`
    const a = (() => 1), b = ((() => (1, 2))), c = (0, () => 3), d = (/* , */ () => 4 /* , */);
    const e = (
      // a comment, with a comma
      (x) => (x ? (x, 5) : 6) // and another
    );
    const f = (x) => (y) => (z) => ({ x, y, z }), g = (function () { return 7; });
    export default () => [a(), b(), c(), d(), e(0), e(1), f(1)(2)(3), g(), (() => { return (1, 2); })()];`,
  'names.mjs': js`
    let a, b = null, c = 1; a = () => {}; b ??= () => {}; c &&= function () {};
    const { d = () => {}, x: e = class {} } = {}, [f = async () => {}] = [], k = 'key';
    const o = { g: () => {}, 'h i': () => {}, 1: () => {}, m() {}, __proto__: () => {} };
    class C { p = () => {}; #q = () => {}; static s = () => {}; q() { return this.#q; } }
    const D = class Inner {}, Map = class {}; o.late = () => {};
    function outer() { const a = () => {}; class C {} function k() {} function own() {}
      const b = function () { return this; }, aVeryLongNameThatShadows = () => {};
      return [a, C, k, own, b, aVeryLongNameThatShadows].map((each) => each.name).concat(b() === undefined); }
    const aVeryLongNameThatShadows = () => {}; o.long = aVeryLongNameThatShadows;
    export default () => [[a, b, c, d, e, f, o.g, o['h i'], o[1], o.m, o.late, C, D, Map, C.s,
      new C().p, new C().q(), { [k]: () => {} }[k]].map((each) => each.name), outer()];`,
  'reserved.mjs': js`
    const __name = (f) => f, __async = (x) => x, __export = (x) => x ? 1 : 2, $probe = 4;
    const raftSim = 5, raftSimExports = 6, module = 7, global = 8;
    export default async () => {
      const f = __name(() => 1, 'f');
      await 0;
      return [f.name, __name(() => 2)(), __async(3), __export(0), $probe, raftSim, raftSimExports, module, global];
    };`,
  'own-promise.mjs': js`
    class Promise { value = 1; }
    export default async () => (await new Promise()).value;`,
  'helper-text.mjs': js`
    export default () => ['var __async = (', "(mod = { exports: {} })", ${TICK}var __async = (${TICK},
      '/* @__PURE__ */ __name(', '/*<*/ kept /*>*/'];`,
  'classes.mjs': js`
    const log = [], mixin = (B) => class extends B { get twice() { return this.n * 2; } };
    class A { static #count = 0; static { log.push('static'); if (log.length) A.#count = 10; }
      #n; constructor(n) { this.#n = n; A.#count++; log.push(new.target.name); }
      get n() { return this.#n; } set n(v) { this.#n = v; }
      static has(o) { return #n in o; } static get count() { return A.#count; }
      #hidden() { return 1; } ['com' + 'puted']() { return this.#hidden(); } async later() { return 2; } }
    class B extends mixin(A) { field = log.length ? 1 : 2;
      constructor(n) { const m = n + 1; if (m) super(m); else super(0); return; }
      async later() { return (await super.later()) + arguments.length; } }
    export default async () => { const b = new B(1); b.n++;
      return [b.twice, A.has(b), A.has({}), A.count, b.computed(), b.field, await b.later(0, 0), log]; };`,
  'decorators.ts': js`
    const log: string[] = [];
    const logged = (f: any, { name }: any) => function (this: any, ...a: any[]) { log.push(name); return f.apply(this, a); };
    const doubled = () => (n: number) => n * 2;
    const tagged = (c: any) => { c.tag = 1; };
    @tagged class A { @doubled n = 2; accessor m = 3; @logged add(k: number) { return this.n + this.m + k; } }
    export default () => [new A().add(1), (A as any).tag, log];`,
  'enums.ts': js`
    enum Role { Follower, Leader = 4, Next = Leader << 1 } const enum Tag { A = 'a' }
    namespace N { export const one = (() => 1) as () => number; export namespace M { export function two() { return one() + 1; } } }
    abstract class Base { constructor(protected readonly n: number, public m = 2) {} abstract f(): number; declare x: 1 }
    class C extends Base { f(): number; f(k?: number) { return k ?? this.n + this.m; } }
    export default () => [Role, Tag.A, N.M.two(), new C(1).f()];`,
  'generators.mjs': js`
    function* inner() { try { const x = yield 1; if (x) return yield x; } finally { yield 'end'; } }
    function* outer() { const r = yield* inner(); yield
      r; return yield; }
    export default () => { const g = outer(); return [0, 2, 3, 4, 5, 6].map((n) => g.next(n)); };`,
  'async.mjs': js`
    const log = [];
    async function* source() { try { yield 1; yield await 2; yield* [3, 4]; } finally { log.push('closed'); } }
    const o = { async *[Symbol.asyncIterator]() { yield* source(); }, async m(a, b = a) { return [a, b]; } };
    const short = async (x) => x ? await x : 0, fails = async ({ x }) => x;
    export default async () => {
      outer: for await (const n of o) { for (;;) { if (n < 3) { log.push(n); continue outer; } break outer; } }
      for await (const n of [Promise.resolve(5)]) log.push(n);
      await Promise.all([1, 2].map(async (n) => { log.push(n); await null; log.push(-n); }));
      return [log, await o.m(1), await short(1), await fails().catch((e) => e.name)];
    };`,
  'control.mjs': js`
    function f(n) { const r = [];
      block: { if (n) break block; r.push('block'); }
      a: for (let i = 0; i < 3; i++) do { if (i === n) continue a; r.push(i); } while (false);
      if (n) if (n > 1) r.push('two'); else r.push('one');
      if (n === 0)
        for (const k in { k: 1 })
          if (k)
            r.push(k);
          else ;
      else if (n === 1) r.push(1), r.push(2);
      else try { throw n; } catch { r.push('caught'); } finally { r.push('finally'); }
      switch (n) { case 0: case (() => { return 1; })(): r.push(hoisted()); function hoisted() { return 'h'; } default: { r.push('d'); break; } case 9: }
      let i = 0; while (i++ < 2); do r.push(i--); while (i > 1)
      for (var j = ('k' in {}) ? 1 : 0; j < 1; j++) n && r.push('and'), n || r.push('or');
      n ? r.push('yes') : r.push('no'); n ?? r.push('never'); debugger;
      if (n > 1) return r; else return void r.push(0), r;
    }
    export default () => [0, 1, 2].map(f);`,
  'semicolons.mjs': js`
    let a = 1, b = 2
    const f = () => {}
    ;[a, b] = [b, a]
    a
    ++b
    function g() { return
      1 }
    const h = (x) => x
    (a)
    class C { x
      *y() {}
      static
      z = 1 }
    export default () => [a, b, g(), h((n) => n * 2), f.name, C.z]`,
  'operators.mjs': js`
    const o = { n: 1, f() { return this?.n; }, none: null };
    export default () => { let a = null, b = 0, c = 1; a ??= 1; b ||= 2; c &&= 3; o.none?.x.y; delete o.none?.x;
      const { n, ...rest } = { ...o, f: 2 };
      return [a, b, c, o?.f(), (o?.f)(), (0, o.f)(), (a ? o.f : o.f)(), o.none?.(), o.g?.[a++], a, (-2) ** 2, String(1_0n), n, rest,
        typeof missing, new (a ? Array : Set)(2).length, a-- - -b, a < !--b]; };`,
  'using.ts': js`
    const log: string[] = [], key = (name: string) => (Symbol as any)[name] ?? Symbol.for('Symbol.' + name);
    const open = (name: string) => ({ [key('dispose')]() { log.push(name); } });
    export default async () => {
      { using a = open('a'), b = open('b'); log.push('body'); }
      for (using c of [open('c')]) log.push('loop');
      { await using d = { async [key('asyncDispose')]() { log.push('d'); } }; }
      return log;
    };`,
  'templates.mjs': js`
    const tag = (s, ...v) => [s.raw, v], site = () => ((s) => s)${TICK}x${TICK};
    function text(n) {
      const nested = ${TICK}a ${HOLE}n ? ${TICK}b
      if (n) {
        c();
      }
      ${HOLE}(() => {
        return n;
      })()}${TICK} : '${TICK}'}
//# sourceMappingURL=none
      return 1;
      ${TICK};
      return nested;
    }
    export default () => [tag${TICK}\u{ ${HOLE}1}\n${TICK}, site() === site(), text(0), text(1)];`,
  'quoted-definition.mjs': js`
    export default function text() { return ${TICK}
  function quoted() {
  }
    ${TICK}; }`,
  'patterns.mjs': js`
    export default function f() {
      const all = [/${TICK} ['"]/, /[/]\/* x/, /\) \{$/u, /(?<a>.)\k<a>/dgs, /=>/];
      let n = 8, g = 2;
      if (n) /a/.test('a') && n++;
      return [all.map(String), n / 3 / g, "a\
b", '// no comment', '/* nor this'];
    }`,
  'comments.mjs': js`
    /*! a legal comment with a ${TICK}
      if (a) {
        b();
    */
    export default function f(/* a */) { //! another, with a ${TICK}
      const o = { // first
        /** documented */ a: /* @__PURE__ */ Number(1),
        b: [ // open
          2, /* last */ ],
      };
      if (o.a && // why
        o.b) return ( // result
          o
        );
    }`,
  'unicode.mjs':
    'const größe = () => "𝒳 é", 任期 = (𝒳) => 𝒳 ? `\u2028 😀` : /é😀/u.source; //! é\u2029\n' +
    'export default () => { const ñ = () => "\u2028"; return [größe(), größe.name, 任期(1), 任期(0), ñ()]; };',
  'crlf.mjs':
    '\uFEFFconst f = (() => {\r\n  return `a\r\nb`;\r\n});\r\n/*! a\r\n b */\r\nexport default () => {\r\n  if (f)\r\n    return f();\r\n};\r\n',
  'hashbang.mjs': '#!/usr/bin/env node\nexport default () => { return 1; };',
  'strict.cjs': js`
    'use strict';
    const { EventEmitter } = require('events');
    module.exports = function () { 'other directive';
      return [typeof EventEmitter, typeof module, require.main === module, (function () { return typeof this; })()]; };`,
  'sloppy.cjs': js`
    function strict() { 'use strict'; return typeof this; }
    function loose(a) { arguments[0] = 2; if (a) function late() { return 010; } return [a, late(), typeof this]; }
    module.exports = () => [strict(), loose(1)];
    if (module.exports) return;
    module.exports = null;`,
  'sloppy "quoted".cjs':
    'module.exports = function () { return typeof function () { return this; }(); };',
  'long-sum.mjs': `export default (n = 1) => { const f = () => n${' + n'.repeat(500)}; return f(); };`,
};
