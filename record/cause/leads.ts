/** Explains the failure of a lab solution from the acts that its host reports, and chooses the functions to look at. */
import { NONE, type PeerId, type SourceLocation } from '../../contract/peer.ts';
import type { Recording } from '../recording.ts';
import type { Deed, LocatedActs } from '../source.ts';
import { audit, type Remark } from './audit.ts';
import type { Conflict } from './conflict-type.ts';
import { MAX_SUSPECTS } from './conflict.ts';
import { isOutOfTurn } from './data-flow.ts';
import type { Misstep } from './deviations.ts';
import { actionsOfKind } from './kinds.ts';
import type { Side } from './references.ts';
import { peerOf, variablesOf } from './sections.ts';
import { sentenceOf } from './sentence.ts';
import { scopeOf } from './stall.ts';
import { Steps, takesOffice } from './steps.ts';

type Lines = readonly SourceLocation[];

/** A function with more callers than this is an accessor, and seldom at fault. */
const MAX_CALLERS = 3;

/** So many functions fit into the first lines of a report. */
const MAX_FUNCTIONS = 4;

/** Adds to `conflict`, which has the line at which the check failed, the acts that may have led there. */
export function withActs(recording: Recording, located: Conflict, acts: LocatedActs): Conflict {
  const { deeds, quote } = acts;
  const conflict = withCauseAtWrite(located, acts);
  const steps = new Steps(recording);
  const found = distinct(audit(steps, deeds));
  const holder = distinct(holderRemark(recording, deeds));
  const related = distinct((conflict.stall ? stallRemarks : serverRemarks)(steps, deeds));
  const sideOf = ([deed, words]: readonly [Deed, string]): Side => {
    const { event, node } = deed;
    return {
      event,
      node,
      kind: 'act',
      text: sentenceOf(node, words),
      source: quote({ ...deed, action: 'write' }),
    };
  };
  const shown = conflict.stall || found.length > 0 ? [] : conflict.suspects.slice(0, 1);
  const { event = 0, source } = (conflict.stall ? undefined : conflict.suspects[0]) ?? {};
  const same = deeds.findLast((it) => it.event === event && it.stack[0]!.line === source?.line);
  const noticed = same ? [linesOf(deeds, same)] : source ? [[source, ...source.callers]] : [];
  const [first = [], ...later] = found.map(([deed]) => linesOf(deeds, deed));
  // What follows from a first mistake says little about it. After a wrong restart, however, the save is a suspect too.
  const gap = found.length > 0 && !found[0]![0].isStart ? [[]] : [];
  const last = related.map(([deed]) => linesOf(deeds, deed));
  const isKilled = recording.violation!.facts['during'] === 'crash';
  if (isKilled) last.unshift(deeds.find(({ node }) => node === NONE)?.stack ?? []);
  const waits = waitsIn(recording, conflict);
  // A goroutine that blocks in a send or spins is a better guess than the last one that has acted.
  const isStuck = /goroutines? in (?:chan send|a busy loop)/.test(recording.violation!.message);
  waits.splice(Number(isStuck), 0, ...holder.map(([deed]) => linesOf(deeds, deed).slice(0, 2)));
  const others = distinct([...holder, ...related]);
  const { lastWrite: _, ...rest } = conflict;
  return {
    ...rest,
    ...(found.length > 0 && { misstep: null }),
    suspects: [...found.map(sideOf), ...shown, ...others.map(sideOf)].slice(0, MAX_SUSPECTS),
    lookAt: rank([first, ...waits, ...gap, ...later, ...noticed, ...last]),
  };
}

/**
 * A cause that concerns a field with an unusual name has the line of a mere call or save in its step. This gives it
 * the first write of that step instead, or no line.
 */
function withCauseAtWrite(conflict: Conflict, { deeds, quote }: LocatedActs): Conflict {
  const { source, ...cause } = conflict.misstep ?? {};
  const action = source?.action;
  if (action !== 'send' && action !== 'write') return conflict;
  const { event, node, kind } = conflict.misstep!;
  if (kind === undefined || actionsOfKind(kind)?.includes(action) !== false) return conflict;
  const write = deeds.find((it) => it.event === event && it.node === node && it.field);
  const line = write && { source: quote({ ...write, action: 'write' }) };
  const misstep = { ...(cause as Misstep), ...line };
  return { ...conflict, misstep, suspects: [misstep] };
}

/** Keeps the first remark on each function. */
function distinct(remarks: readonly Remark[]): (readonly [Deed, string])[] {
  const seen = new Set<string | undefined>([undefined]);
  return remarks.filter((each): each is [Deed, string] => {
    const name = each[0]?.stack[0]?.function;
    return !seen.has(name) && Boolean(seen.add(name));
  });
}

/** Whether a deed is only the result of an accessor or of the course's own `killed`. */
function isTrivial(deeds: readonly Deed[], { isResult, stack }: Deed): boolean {
  const { function: name = '' } = stack[0]!;
  if (!isResult) return false;
  const calls = deeds.filter((it) => it.stack[0]!.function === name);
  const callers = new Set(calls.map((it) => it.stack[1]?.function));
  return name.endsWith('.killed') || callers.size > MAX_CALLERS;
}

/**
 * The line at which the goroutine of a deed was overtaken, the line of the deed, and its callers. Between those
 * are the last helpers whose results they had.
 */
function linesOf(deeds: readonly Deed[], deed: Deed): Lines {
  const { node, goroutine, stack, pause } = deed;
  const isOwn = (line?: SourceLocation): boolean =>
    stack.some((it) => it.function === line?.function);
  const results = deeds
    .slice(0, deeds.indexOf(deed))
    .filter((it) => it.isResult && it.node === node && it.goroutine === goroutine)
    .filter((it) => !isOwn(it.stack[0]) && isOwn(it.stack[1]));
  const helpers = distinct(results.toReversed().map((it) => [it, '']))
    .filter(([it]) => !isTrivial(deeds, it))
    .map(([it]) => it.stack[0]!);
  // `Make` has only started the goroutine.
  const frames = [...(pause?.stack.slice(0, 1) ?? []), ...stack].filter(
    (it, at, all) => isFirstIn(it, at, all) && (deed.isStart || it.function !== 'Make'),
  );
  return frames.toSpliced(3, 0, ...helpers.slice(1, 2)).toSpliced(2, 0, ...helpers.slice(0, 1));
}

function isFirstIn(line: SourceLocation, at: number, all: Lines): boolean {
  return all.findIndex((other) => other.function === line.function) === at;
}

/** While a goroutine keeps the lock no other gets far, so it is usually the last one that has acted. */
function holderRemark({ violation, violationAt }: Recording, deeds: readonly Deed[]): Remark[] {
  const { code, message, peer, facts } = violation!;
  const own = deeds.filter(({ node }) => node === peer);
  // A silence is noticed in the step that ends it if a call has kept the lock until then.
  if (code === 'stayed-silent' && own.some((it) => it.event === violationAt && it.field))
    return [[own.findLast((it) => it.event < violationAt && it.to && !it.text), 'made a call']];
  if (facts['during'] === 'crash' || !/goroutines? in \S*Mutex/.test(message)) return [];
  const words = 'acted here, and in the end some of its goroutines waited for a lock';
  return [[own.findLast((it) => !isTrivial(deeds, it)), words]];
}

/** The lines of the goroutines that most likely hold up the others. Only the words of a report have them. */
function waitsIn({ violation }: Recording, { waits = [] }: Conflict): Lines[] {
  const named = violation!.message.split(/\d+ goroutines? in /).slice(1, 2);
  const frame = /(\S+\.go):(\d+) in (\S+?)(?:\.(?:func)?\d+)*[.,;]?(?!\S)/g;
  return [...named, ...waits.filter((it) => /Mutex|chan send/.test(it))].map((text) =>
    [...text.matchAll(frame)].map((it) => ({ file: it[1]!, line: +it[2]!, function: it[3] })),
  );
}

/** Each line of a list counts less than the one before. The next list begins between its second and third. */
function rank(lists: readonly Lines[]): Lines {
  return lists
    .flatMap((list, i) => list.map((line, j) => ({ ...line, cost: 1.5 * i + j })))
    .toSorted((a, b) => a.cost - b.cost)
    .filter(isFirstIn)
    .slice(0, MAX_FUNCTIONS)
    .map(({ file, line, function: name }) => ({
      file: file.replace(/^.*[/\\]/, ''),
      line,
      function: name,
    }));
}

/** What else has lately decided the fate of a server that falls silent, hangs, panics or applies out of turn. */
function serverRemarks(steps: Steps, deeds: readonly Deed[]): Remark[] {
  const violation = steps.recording.violation!;
  const all = deeds.filter(({ node }) => node === violation.peer);
  const start = all.findLast(({ isStart }) => isStart)?.event ?? -1;
  const life = all.filter(({ event }) => event >= start);
  const last = (words: string, is: (deed: Deed) => unknown): Remark => [life.findLast(is), words];
  if (violation.code === 'stayed-silent') return [roleRemark(steps, deeds, violation.peer)];
  // A function that returns with the lock leaves no goroutine behind.
  if (violation.message.includes('does not return'))
    return [last('returned', (it) => it.text && (it.to ?? it.action === 'answer'))];
  if (violation.facts['during'] === 'crash') return [];
  if (!isOutOfTurn(violation) && violation.kind !== 'contract') return [];
  const sender = life.findLast(({ action }) => action === 'apply')?.goroutine;
  const shared = new Set(life.flatMap((it) => (it.goroutine === sender && it.field) || []));
  const maker = life.find(({ field }) => field)?.goroutine;
  const isOther = (it: Deed): boolean => it.goroutine !== sender && !it.isStart;
  return [
    last('had a second goroutine send on applyCh', (it) => isOther(it) && it.action === 'apply'),
    last(
      'wrote a field that its sender on applyCh writes too',
      (it) => isOther(it) && shared.has(it.field!),
    ),
    last('restarted', (it) => it.isStart && it.event >= 0 && it.field && it.goroutine === maker),
    last('changed its log', (it) => it.entries && !it.isStart),
    last(
      'returned to its service',
      (it) => it.stack[0]!.function?.endsWith('.CondInstallSnapshot') && it.action === 'answer',
    ),
  ];
}

function roleRemark(steps: Steps, deeds: readonly Deed[], node: PeerId): Remark {
  const { term } = variablesOf(steps, deeds);
  const own = deeds.filter((it) => it.node === node && (it.action === 'role' || it.field === term));
  return [own.at(-1), 'changed its role or its term'];
}

/** The latest acts on which the progress that a stall lacks depends. */
function stallRemarks(steps: Steps, deeds: readonly Deed[]): Remark[] {
  const { main, partner = main, lacksLeader, awaitsPartner } = scopeOf(steps);
  const { commit } = variablesOf(steps, deeds);
  const last = (node: PeerId, words: string, is: (deed: Deed) => unknown): Remark => [
    deeds.findLast((it) => it.node === node && is(it)),
    words,
  ];
  const idle = (awaitsPartner ? [partner] : [main, partner])
    .map((node) =>
      last(node, `raised ${commit} above what it applied in the end`, (it) => it.field === commit),
    )
    .find(([it]) => it && it.value! > (steps.finalView(it.node)?.lastApplied ?? Infinity));
  if (idle) {
    const sends = deeds.filter(({ action }) => action === 'apply');
    const send = sends.findLast(({ node }) => node === idle[0]!.node) ?? sends.at(-1);
    // An applier usually waits in the function in which it collects its entries.
    const collects = (it: Deed): unknown =>
      it.goroutine === send!.goroutine && (it.field ?? it.isResult) && !isTrivial(deeds, it);
    const words = 'acted in the goroutine that sends on applyCh';
    const collected = send ? [last(send.node, words, collects)] : [];
    return [...collected, idle, [send, 'sent on applyCh']];
  }
  // Only a reply has a text.
  const call = last(main, `called n${partner}`, (it) => it.to === partner && !it.text);
  const reply = last(partner, `answered n${main}`, (it) => it.to === main && it.text);
  const record = last(main, `changed its record of n${partner}`, (it) => peerOf(it) === partner);
  const role = roleRemark(steps, deeds, main);
  if (!lacksLeader) return [record, reply, call, role];
  const { code } = steps.recording.violation!;
  if (code === 'no-leader') return [role, reply, call];
  // Leaders are elected, so either their heartbeats or the effect of those is missing.
  const heard = deeds.findLast(
    (it) => it.to && it.text && steps.at(it.event)?.meaning === 'append',
  );
  const rises = new Set(steps.all.filter(takesOffice).map(({ number }) => number));
  const rise = deeds.findLast((it) => it.field && rises.has(it.event));
  return [[heard, 'answered a call'], [rise, 'changed its state as it began to lead'], role];
}
