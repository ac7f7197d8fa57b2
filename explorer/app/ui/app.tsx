/** The root component: the layout of the page and the state that its components share. */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { SourceLocation } from '../../../contract/peer.ts';
import type { RunData } from '../../data/run-data.ts';
import type { Scene } from '../diagram/scene.ts';
import { countText, sentenceText } from '../model/text.ts';
import { clampView, tabsOf, type View } from '../model/view.ts';
import { Diagram, ZoomBar } from './diagram.tsx';
import { EventList, FilterBar } from './event-list.tsx';
import { Help } from './help.tsx';
import { History } from './outcome/history.tsx';
import { LogStrip } from './outcome/log-strip.tsx';
import { Outcome } from './outcome/outcome.tsx';
import { TestOutcome } from './outcome/test-outcome.tsx';
import { Overview } from './overview.tsx';
import { Panel, Tabs } from './panels/tabs.tsx';
import { useBranches } from './common/branches.ts';
import { useCamera } from './common/camera.ts';
import { createCommands, useKeyboard } from './common/commands.ts';
import { Hues, Switch } from './common/components.tsx';
import { useTheme, useMatches, useView } from './common/hooks.ts';
import { Splitter } from './common/splitter.tsx';
import { TopBar } from './top-bar.tsx';

/** A narrow screen displays one pane at a time. */
const PANES = { events: 'Events', diagram: 'Diagram', side: 'Details' };

/** From this window width on, in pixels, the details panel leaves enough space for the diagram. */
const WIDE = 1800;

export function App({ trunk }: { readonly trunk: Scene }) {
  const [requested, changeView] = useView(trunk.run);
  const [pane, setPane] = useState<keyof typeof PANES>('diagram');
  const [detailsOpen, setDetailsOpen] = useState(requested.tab !== 'state' || innerWidth >= WIDE);
  // A new link can name a tab while the page is open.
  useEffect(() => setDetailsOpen((open) => open || requested.tab !== 'state'), [requested.tab]);
  const change = (part: Partial<View>): void => {
    if (part.tab !== undefined) {
      setPane('side');
      setDetailsOpen(true);
    }
    changeView(part);
  };
  const branches = useBranches(trunk, requested.branch, change);
  const { scene, origin } = branches.current;
  const { run } = scene;
  const view = useMemo(() => clampView(requested, run), [requested, run]);
  const { at, server, message, filter, tab } = view;
  const [theme, toggleTheme] = useTheme();
  const [help, setHelp] = useState(false);
  // The outcome starts collapsed, to leave the space to the diagram. A branch opens it.
  const [outcomeOpen, setOutcomeOpen] = useState(false);
  useEffect(() => setOutcomeOpen((open) => open || origin !== null), [origin]);
  const [line, setLine] = useState<SourceLocation>();
  const showSource = (event: number, location?: SourceLocation): void => {
    setLine(location);
    change({ at: event + 1, tab: 'source' });
  };
  const matches = useMatches(run, filter);
  const camera = useCamera(scene, at - 1, matches.found);
  const goToInput = useRef<HTMLInputElement>(null);
  const filterInput = useRef<HTMLInputElement>(null);
  useEffect(() => {
    globalThis.__explorer = { run, view };
  }, [run, view]);

  const go = (to: number): void => change({ at: Math.max(0, Math.min(run.length, to)) });
  const selectServer = (chosen: number): void => {
    if (chosen <= run.servers) change({ server: chosen === server ? 0 : chosen });
  };
  const follow = (chosen: number): void =>
    change({ message: chosen === message ? -1 : chosen, tab: 'message' });
  const commands = createCommands({
    camera,
    view,
    change,
    pageCommands: {
      'go-to': () => goToInput.current?.focus(),
      filter: () => filterInput.current?.select(),
      outcome: () => setOutcomeOpen(!outcomeOpen),
      details: () => setDetailsOpen(!detailsOpen),
      theme: toggleTheme,
      help: () => setHelp(true),
      parent: () => origin !== null && branches.show(origin.parent),
    },
  });
  useKeyboard((key) => (typeof key === 'number' ? selectServer(key) : commands[key]()));

  return (
    <Hues.Provider value={scene.hueOf}>
      <TopBar
        run={run}
        replay={branches.replay}
        at={at}
        theme={theme}
        place={goToInput}
        go={go}
        commands={commands}
      />
      <main class={detailsOpen ? 'stage' : 'stage collapsed'}>
        {run.test !== undefined ? (
          <TestOutcome
            run={run}
            test={run.test}
            open={outcomeOpen}
            onToggle={commands.outcome}
            go={go}
          />
        ) : (
          <Outcome
            branches={branches}
            at={at}
            open={outcomeOpen}
            go={go}
            onSource={showSource}
            commands={commands}
          />
        )}
        {run.test === undefined && (
          <section class="evidence" aria-label="History and logs">
            {run.conflict?.history !== undefined && !outcomeOpen && (
              <History
                history={run.conflict.history}
                stall={run.conflict.stall}
                pins={scene.pins}
                at={at}
                onRow={({ event, stack }) =>
                  stack.length > 0 ? showSource(event, stack[0]) : go(event + 1)
                }
              />
            )}
            <LogStrip run={run} at={at} />
            <Splitter name="history" edge="bottom" />
          </section>
        )}
        <Overview scene={scene} camera={camera} at={at} theme={theme} go={go} />
        <div class="panes">
          <Switch label="Pane" titles={PANES} value={pane} onChange={setPane} />
        </div>
        <div class={`main shows-${pane}`}>
          <section class="events" aria-label="Events">
            <FilterBar
              text={filter}
              matches={matches}
              length={run.length}
              input={filterInput}
              onText={(text) => change({ filter: text })}
              onStep={(direction) => commands[direction > 0 ? 'next-match' : 'previous-match']()}
            />
            <EventList camera={camera} view={view} change={change} />
            <Splitter name="events" edge="right" />
          </section>
          <Diagram
            camera={camera}
            view={view}
            theme={theme}
            change={change}
            onMessage={follow}
            onServer={selectServer}
          />
          <ZoomBar camera={camera} range={view.range} commands={commands} />
          <Tabs
            tabs={tabsOf(run)}
            tab={tab}
            open={detailsOpen}
            onTab={(next) => change({ tab: next })}
            onToggle={commands.details}
          >
            <Panel
              branches={branches}
              view={view}
              line={line}
              go={go}
              onMessage={follow}
              commands={commands}
            />
          </Tabs>
        </div>
        <StatusLine run={run} at={at} />
      </main>
      <Help open={help} theme={theme} onClose={() => setHelp(false)} />
    </Hues.Provider>
  );
}

/** Describes the selected event. Screen readers announce it when it changes. */
function StatusLine({ run, at }: { readonly run: RunData; readonly at: number }) {
  return (
    <footer>
      <p class="status" role="status" aria-live="polite" tabIndex={0}>
        {statusText(run, at)}
      </p>
    </footer>
  );
}

function statusText(run: RunData, at: number): string {
  const { length, violation } = run;
  if (at === 0) return `Start of the run, before the first of ${countText(length)} events`;
  const broken =
    violation?.at === at - 1 && run.test === undefined
      ? `VIOLATION of ${violation.property}: `
      : '';
  return `${broken}${sentenceText(run.event(at - 1))}`;
}
