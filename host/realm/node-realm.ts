/**
 * Realms in node:vm contexts. Their state cannot be copied.
 *
 * A context costs more than most runs, so all servers share one. Each start evaluates the guest's
 * modules afresh, and a global variable that a server creates is visible only in its own steps. A
 * guest that changes a built-in object needs a context for each start.
 *
 * This is not a security sandbox. Only code that the user has named runs in it.
 */
import { createContext, Script } from 'node:vm';
import { held, HELD_GLOBAL } from '../../lib/held.ts';
import { probes } from '../../lib/probes.ts';
import { GuestState } from './guest-state.ts';
import type { Incarnation } from './incarnation.ts';
import type { Inside } from './inside.ts';
import { instrument, probe, PROBE_GLOBAL, probePort } from './instrument.ts';
import {
  READ_GLOBALS,
  type GuestInput,
  type GuestScripts,
  type Port,
  type Realm,
  type Realms,
} from './realm.ts';
import type { Shown } from './runtime.ts';

type Fields = Record<PropertyKey, unknown>;

/** A shared context is compared with its first state after this many starts. */
const STARTS_PER_INSPECTION = 1_000;

const GLOBAL = new Script('globalThis');

class Context {
  readonly inside: Inside;
  private readonly sandbox: Fields = { [HELD_GLOBAL]: held, [PROBE_GLOBAL]: probe };
  private readonly global: Fields;
  private builtIns: Map<string, unknown> | null = null;

  constructor(scripts: readonly Script[], isShared: boolean, prepare?: (global: object) => void) {
    const { sandbox } = this;
    // Jobs of native promises then never run outside a step.
    createContext(sandbox, { microtaskMode: 'afterEvaluate' });
    this.global = GLOBAL.runInContext(sandbox) as Fields;
    scripts[0]!.runInContext(sandbox);
    this.inside = sandbox['raftSim'] as Inside;
    prepare?.(sandbox);
    scripts[1]!.runInContext(sandbox);
    if (!isShared) return;
    for (const key in sandbox) Object.defineProperty(sandbox, key, { enumerable: false });
    this.builtIns = listBuiltIns(this.global);
  }

  /** Removes and returns the global variables that the guest has created. */
  takeGlobals(): Fields | null {
    if (this.builtIns === null) return null;
    let taken: Fields | null = null;
    for (const key in this.sandbox) {
      (taken ??= {})[key] = this.sandbox[key];
      Reflect.deleteProperty(this.global, key);
    }
    return taken;
  }

  putGlobals(globals: Fields): void {
    Object.assign(this.global, globals);
  }

  /** Names a built-in that the guest has changed, or returns null. */
  findChange(): string | null {
    const { builtIns } = this;
    if (builtIns === null) return null;
    const now = listBuiltIns(this.global);
    const names = [...now.keys(), ...builtIns.keys()];
    return names.find((name) => !Object.is(now.get(name), builtIns.get(name))) ?? null;
  }
}

/** Lists the globals, their members and those of their prototypes, by path. It calls no getter. */
function listBuiltIns(global: object): Map<string, unknown> {
  const found = new Map<string, unknown>();
  const visit = (owner: object, path: string, depth: number): void => {
    for (const key of Reflect.ownKeys(owner)) {
      if (key === 'globalThis' || key === HELD_GLOBAL) continue;
      const { value, get } = (Reflect.getOwnPropertyDescriptor(owner, key) ?? {}) as Fields;
      const name = path + String(key);
      found.set(name, value ?? get);
      const isEntered = depth === 0 || (depth === 1 && (key === 'prototype' || key === 'env'));
      if (isEntered && Object(value) === value) visit(value as object, `${name}.`, depth + 1);
    }
  };
  visit(global, '', 0);
  return found;
}

class NodeRealm implements Realm {
  private readonly context: Context;
  private readonly port: Port;
  private server!: Incarnation;
  private globals: Fields | null = null;
  private state: GuestState | undefined;
  /** The name of the guest's script, if it has probes. */
  private readonly probed: string | null;

  constructor(context: Context, port: Port, probed: string | null = null) {
    this.context = context;
    this.port = probed === null ? port : probePort(port);
    this.probed = probed;
  }

  ask(input: GuestInput): boolean {
    const { context } = this;
    if (input.kind === 'start') this.server = context.inside.create(this.port, input);
    if (this.globals !== null) context.putGlobals(this.globals);
    if (this.probed !== null) probes.listener?.begin(this.probed, () => this.guestState().find());
    const hasImmediates = context.inside.act(this.server, input);
    this.globals = context.takeGlobals();
    return hasImmediates;
  }

  show(): Shown | null {
    const { context } = this;
    if (this.globals !== null) context.putGlobals(this.globals);
    // The getters that `show` calls are no part of the step.
    const { listener } = probes;
    probes.listener = null;
    try {
      return context.inside.show(this.server) as Shown | null;
    } finally {
      probes.listener = listener;
      this.globals = context.takeGlobals();
    }
  }

  copyState(): unknown {
    return this.guestState().copy();
  }

  private guestState(): GuestState {
    return (this.state ??= new GuestState(() => this.server.guest));
  }
}

export interface NodeRealms extends Realms {
  /** Names a built-in that a server has changed in the shared context, or returns null. */
  readonly findChange: () => string | null;
}

/** Returns null if the script does not parse with probes. The inspector then traces it. */
function withProbes(runtime: Script, text: string, filename: string): Script[] | null {
  try {
    return [runtime, new Script(instrument(text), { filename })];
  } catch {
    return null;
  }
}

/** Creates the realm factory. Unless `isShared`, each start gets a new context, whose global object is passed to `prepare`. */
export function nodeRealms(
  { runtime, guest }: GuestScripts,
  isShared: boolean,
  prepare?: (global: object) => void,
): NodeRealms {
  const text = isShared ? guest.text : guest.text.replace(READ_GLOBALS, '');
  const scripts = [
    new Script(runtime.text, { filename: runtime.path }),
    new Script(text, { filename: guest.path }),
  ];
  let shared: Context | null = null;
  let starts = 0;
  const findChange = (): string | null => shared?.findChange() ?? null;
  let probed: Script[] | null | undefined;
  let sharedProbed: Context | null = null;
  return {
    findChange,
    create(port, wantsProbes = false) {
      if (wantsProbes && probed === undefined) probed = withProbes(scripts[0]!, text, guest.path);
      if (wantsProbes && probed != null) {
        probes.started++;
        if (sharedProbed === null || !isShared) sharedProbed = new Context(probed, isShared);
        return new NodeRealm(sharedProbed, port, guest.path);
      }
      if (!isShared) return new NodeRealm(new Context(scripts, false, prepare), port);
      const change = ++starts % STARTS_PER_INSPECTION === 0 ? findChange() : null;
      if (change !== null) {
        // Every later start fails too, so that the error has a seed.
        starts--;
        throw new Error(
          `an earlier server changed ${change}, which all servers share; pass \`isolate: true\` to hostRaft`,
        );
      }
      return new NodeRealm((shared ??= new Context(scripts, true)), port);
    },
  };
}
