/** The debug console, watches and step-in targets. The console accepts stepper commands. */
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { ALL_COMMANDS } from '../../../debugger/stepper/help.ts';
import { jsonText, printable } from '../../../lib/errors.ts';
import type { Controller } from './controller.ts';
import { SCHEDULE_THREAD, type Debuggee } from './debuggee.ts';
import { FIELD, toJsonValue, evaluateExpression, presentValue } from './variables.ts';

const MAX_CHOICES = 40;

export function evaluate(
  controller: Controller,
  args: Dap.EvaluateArguments,
): Dap.EvaluateResponse['body'] {
  const { debuggee } = controller;
  const { recording, position } = debuggee.session;
  const { frameId, context = 'repl' } = args;
  const text = args.expression.trim();
  const frame = frameId === undefined ? undefined : debuggee.frameOf(frameId);
  const isCommand = ALL_COMMANDS.some(({ names }) => names.includes(text.split(/\s/)[0]!));
  // `term` and `log` are commands, but also common variable names. The variable wins.
  if (context === 'repl' && isCommand && !Object.hasOwn(frame?.line?.locals ?? {}, text)) {
    const lines = execute(controller, text, SCHEDULE_THREAD + (frame?.node ?? 0));
    return { result: lines.map((line) => printable(line)).join('\n'), variablesReference: 0 };
  }
  const found = evaluateExpression(recording, frame ?? { position }, text);
  if (context === 'clipboard')
    return { result: jsonText(toJsonValue(found), 2), variablesReference: 0 };
  const { value: result, ...handle } = presentValue(
    debuggee,
    found,
    FIELD.test(text) ? text : undefined,
  );
  return { result, ...handle };
}

/** Runs a stepper command and returns its output. Notifies the editor if it moved or branched. */
export function execute(controller: Controller, command: string, threadId: number): string[] {
  const { debuggee, client, editor } = controller;
  const { session, stepper } = debuggee;
  const { line, position } = session;
  const lines = stepper.answer(command);
  if (stepper.ended) controller.terminate();
  if (session.line === line && session.position === position) return lines;
  controller.move('goto', threadId, () => (debuggee.code = null));
  if (editor.supportsInvalidatedEvent)
    client.afterwards(() => client.notify('invalidated', { areas: ['all'] }));
  return lines;
}

export function completions({ stepper }: Debuggee, typed: string): Dap.CompletionItem[] {
  const [labels, begun] = stepper.complete(typed);
  return labels.map((label) => ({ label, length: begun.length }));
}

/** The alternatives to the next event, each with the command that branches to it. */
export function listChoices({ session }: Debuggee): { label: string; command: string }[] {
  const pending = session.recording.canResume ? session.enabled().slice(0, MAX_CHOICES) : [];
  return pending.flatMap(({ text, message, happensIn }, place) => [
    { label: printable(text), command: `pick ${place}` },
    ...(message < 0 || happensIn < 0
      ? []
      : [{ label: `drop m${message}`, command: `drop m${message}` }]),
  ]);
}
