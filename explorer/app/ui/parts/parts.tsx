/** Small pieces that panels share. */
import { createContext } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { copyText } from './hooks.ts';
import type { EventData, RunData } from '../../../data/run-data.ts';
import { whoText } from '../../model/words.ts';

/** The hues of the terms of the run that is shown. */
export const Hues = createContext((term: number) => term);

/** The sign of an event of the conflict. */
export function Pin({ sign }: { readonly sign: string | undefined }) {
  return sign === undefined ? null : <span class="pin">{sign}</span>;
}

/** What a run came to. */
export function Verdict({ run: { violation, verdict } }: { readonly run: RunData }) {
  if (violation !== null) return <span class="verdict broken">✖ {violation.property}</span>;
  return verdict === 'pass' ? (
    <span class="verdict good">✓ No violation</span>
  ) : (
    <span class="verdict">undecided: a limit was reached</span>
  );
}

/** An event in one line: who, what, and what came of it. */
export function EventWords({ event }: { readonly event: EventData }) {
  return (
    <>
      <b>{whoText(event)}</b> {event.what}
      {event.outcome.length > 0 && <span class="muted">: {event.outcome.join('; ')}</span>}
    </>
  );
}

/** A term in its colour, with its number. */
export function Term({ term }: { readonly term: number }) {
  return <span class={`term t${useContext(Hues)(term)}`}>t{term}</span>;
}

/** An event to go to. */
export function EventLink({
  event,
  go,
}: {
  readonly event: number;
  readonly go: (at: number) => void;
}) {
  return (
    <button type="button" class="link" onClick={() => go(event + 1)}>
      #{event}
    </button>
  );
}

export function CopyButton({ text, label }: { readonly text: string; readonly label: string }) {
  const [told, setTold] = useState('');
  const copy = async (): Promise<void> => {
    setTold((await copyText(text)) ? 'Copied' : 'Select it and copy');
    setTimeout(() => setTold(''), 1500);
  };
  return (
    <button type="button" class="button" aria-label={`Copy ${label}`} onClick={() => void copy()}>
      {told === '' ? 'Copy' : told}
    </button>
  );
}
