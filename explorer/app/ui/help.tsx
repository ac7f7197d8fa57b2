/** The help dialog: legend, keys, filter syntax and notation. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import { LEGEND, SAMPLE } from '../diagram/legend.ts';
import { paint } from '../diagram/paint.ts';
import type { Shape } from '../diagram/shapes.ts';
import { THEMES, type ThemeName } from '../model/colours.ts';
import { FIELDS } from '../model/filter.ts';
import { BINDINGS } from '../model/keyboard.ts';
import { pixels } from './common/components.tsx';

interface Props {
  readonly open: boolean;
  readonly theme: ThemeName;
  readonly onClose: () => void;
}

export function Help({ open, theme, onClose }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    if (open) dialog.current?.showModal();
    else dialog.current?.close();
  }, [open]);
  return (
    <dialog ref={dialog} class="help" aria-label="Help" onClose={onClose}>
      <div class="help-body">
        <header>
          <button type="button" class="button" onClick={onClose}>
            Close
          </button>
        </header>
        {open && (
          <div class="columns">
            <Legend theme={theme} />
            <div>
              <h2>Keys</h2>
              <Keys />
            </div>
            <div>
              <h2>Filter</h2>
              <dl>
                <Entry term={['text', '"a text"', '/regex/']}>
                  text in the description of the event
                </Entry>
                {FIELDS.map(([example, meaning]) => (
                  <Entry key={example} term={[example]}>
                    {meaning}
                  </Entry>
                ))}
                <Entry term={['-kind:persisted']}>
                  a minus excludes events; all terms must match
                </Entry>
              </dl>
              <h2>Notation</h2>
              <dl>
                {NOTATION.map(([example, meaning]) => (
                  <Entry key={example} term={[example]}>
                    {meaning}
                  </Entry>
                ))}
              </dl>
            </div>
          </div>
        )}
      </div>
    </dialog>
  );
}

function Keys() {
  return (
    <dl>
      <Entry term={['1', '…', '9']}>select or deselect a server</Entry>
      {BINDINGS.map(({ keys, command, meaning }) => (
        <Entry key={command} term={keys}>
          {meaning}
        </Entry>
      ))}
    </dl>
  );
}

const NOTATION = [
  ['#12', 'event 12, as in traces; the first is #0'],
  ['n2', 'server 2'],
  ['t3', 'term 3'],
  ['4/2', 'the entry at index 4, of term 2'],
  ['prev 3/1', 'the entry that precedes the sent entries'],
  ['c5', 'commit index 5'],
  ['c2.7', 'command 7 of client 2'],
  ['w8', 'write 8 of this server'],
  ['m77', 'message 77'],
  ['AE, RVR, HB', 'AppendEntries, RequestVoteReply, Heartbeat'],
] as const;

function Legend({ theme }: { readonly theme: ThemeName }) {
  const draw = (shapes: readonly Shape[]) => (canvas: HTMLCanvasElement | null) => {
    if (canvas !== null)
      paint(canvas, SAMPLE.width, SAMPLE.height, shapes, THEMES[theme], (hue) => hue);
  };
  return (
    <div class="signs">
      {Object.entries(LEGEND).map(([title, signs]) => (
        <div key={title}>
          <h2>{title}</h2>
          <ul>
            {signs.map(([shapes, meaning]) => (
              <li key={meaning}>
                <canvas ref={draw(shapes)} aria-hidden="true" style={pixels(SAMPLE)} />
                {meaning}
              </li>
            ))}
          </ul>
        </div>
      ))}
    </div>
  );
}

function Entry({
  term,
  children,
}: {
  readonly term: readonly string[];
  readonly children: string;
}) {
  return (
    <>
      <dt>
        {term.map((key) => (
          <kbd key={key}>{key}</kbd>
        ))}
      </dt>
      <dd>{children}</dd>
    </>
  );
}
