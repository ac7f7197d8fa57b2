/**
 * The top bar: the identity of the run, the selected event, and commands that open it elsewhere.
 */
import type { RefObject } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { plural } from '../../../record/format/format.ts';
import type { RunData } from '../../data/run-data.ts';
import type { ThemeName } from '../model/colours.ts';
import type { Replay } from '../model/engine-client.ts';
import { parseGoTo } from '../model/moves.ts';
import { positionText } from '../model/text.ts';
import { START } from '../model/view.ts';
import type { Commands } from './common/commands.ts';
import { CopyButton } from './common/components.tsx';

interface Props {
  readonly run: RunData;
  readonly at: number;
  readonly theme: ThemeName;
  readonly place: RefObject<HTMLInputElement | null>;
  readonly go: (at: number) => void;
  readonly replay: Replay;
  readonly commands: Commands;
}

const REPLAY: Readonly<Record<Replay['kind'], string>> = {
  checking: 'replaying…',
  verified: '✓ replay verified',
  recording: 'recording only',
  diverged: 'replay diverged: showing the recording',
};

export function TopBar({ run, replay, at, theme, place, go, commands }: Props) {
  return (
    <header class="top-bar">
      <h1>
        {run.isDerived === true && <span class="muted">derived from </span>}
        {run.seedToken === undefined && `${run.scenario} `}
        <span class="muted">seed</span> {run.seedToken ?? run.seed}
      </h1>
      {run.test === undefined && (
        <button
          type="button"
          class={`replay ${replay.kind}`}
          title={replay.words}
          onClick={commands['what-if']}
        >
          {REPLAY[replay.kind]}
        </button>
      )}
      <div class="position">
        <StepButton label="To the start" sign="⇤" disabled={at === 0} onClick={() => go(0)} />
        <StepButton
          label="Previous event"
          sign="←"
          disabled={at === 0}
          onClick={commands.previous}
        />
        <GoToBox run={run} at={at} place={place} go={go} />
        {run.length > 0 && (
          <span class="of" title="The last event">
            / #{run.length - 1}
          </span>
        )}
        <StepButton
          label="Next event"
          sign="→"
          disabled={at === run.length}
          onClick={commands.next}
        />
        <StepButton
          label="To the end"
          sign="⇥"
          disabled={at === run.length}
          onClick={() => go(run.length)}
        />
      </div>
      <span class="spring" />
      <span class="fact muted">
        {run.test === undefined && `${plural(run.servers, 'server')}, peer `}
        {run.peer}, hash <code>{run.hash.slice(0, 8)}</code>
      </span>
      <button type="button" class="button" popovertarget="copy">
        Copy…
      </button>
      <CopyPopover run={run} at={at} />
      <button
        type="button"
        class="button"
        aria-label={`Theme: ${theme}. Switch`}
        title="Light or dark (o)"
        onClick={commands.theme}
      >
        {theme === 'dark' ? '☾' : '☀'}
      </button>
      <button
        type="button"
        class="button"
        aria-label="Help"
        title="Keys (?)"
        onClick={commands.help}
      >
        ?
      </button>
    </header>
  );
}

interface StepButtonProps {
  readonly label: string;
  readonly sign: string;
  readonly disabled: boolean;
  readonly onClick: () => void;
}

function StepButton({ label, sign, disabled, onClick }: StepButtonProps) {
  return (
    <button
      type="button"
      class="button step"
      aria-label={label}
      title={label}
      disabled={disabled}
      onClick={onClick}
    >
      {sign}
    </button>
  );
}

interface GoToBoxProps {
  readonly run: RunData;
  readonly at: number;
  readonly place: RefObject<HTMLInputElement | null>;
  readonly go: (at: number) => void;
}

function eventLabel(position: number): string {
  return position === 0 ? START : `#${position - 1}`;
}

/** Displays the number of the selected event, and goes to the event or time that the user types. */
function GoToBox({ run, at, place, go }: GoToBoxProps) {
  const [text, setText] = useState(eventLabel(at));
  useEffect(() => setText(eventLabel(at)), [at]);
  const to = parseGoTo(run, text);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (to === null) return;
    go(to);
    setText(eventLabel(to));
    place.current?.blur();
  };
  return (
    <form onSubmit={submit}>
      <input
        ref={place}
        class="place"
        aria-label="Go to an event, such as #811, or a time, such as 12.5s"
        title="Go to (g): #811, 12.5s, 80ms, start"
        aria-invalid={to === null}
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
        onFocus={({ currentTarget }) => currentTarget.select()}
        onBlur={() => setText(eventLabel(at))}
      />
    </form>
  );
}

/** Lists the command lines and the link that open the run at the selected event. */
function CopyPopover({ run, at }: { readonly run: RunData; readonly at: number }) {
  const [link, setLink] = useState('');
  const list = run.commands.map(({ label, text }) => ({
    label,
    text: text.replaceAll('{at}', String(at)),
  }));
  return (
    <div id="copy" popover="auto" class="popover" onToggle={() => setLink(location.href)}>
      <h2>Open the run {positionText(at)}</h2>
      {list.length > 0 && run.test === undefined && (
        <p class="muted">A command names the next event, and stops before it.</p>
      )}
      {[...list, { label: 'This page', text: link }].map(({ label, text }) => (
        <div class="copy" key={label}>
          <span>{label}</span>
          <code>{text}</code>
          <CopyButton text={text} label={label} />
        </div>
      ))}
    </div>
  );
}
