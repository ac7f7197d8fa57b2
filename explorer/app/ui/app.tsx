/** The page: what is where, and what each part is told. */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Scene } from '../diagram/scene.ts';
import { useBranches } from '../live/use-branches.ts';
import { clampView, type View } from '../model/view.ts';
import { Brief } from './brief/brief.tsx';
import { commandsOf } from './parts/commands.ts';
import { Diagram } from './diagram.tsx';
import { EventList } from './event-list.tsx';
import { FilterBar } from './filter-bar.tsx';
import { Help } from './help.tsx';
import { Overview } from './overview.tsx';
import { Panel } from './panels/panel.tsx';
import { useTheme } from './parts/hooks.ts';
import { Hues } from './parts/parts.tsx';
import { Switch } from './parts/switch.tsx';
import { useCamera } from './parts/use-camera.ts';
import { useKeyboard } from './parts/use-keyboard.ts';
import { useMatches } from './parts/use-matches.ts';
import { useView } from './parts/use-view.ts';
import { StatusLine } from './status-line.tsx';
import { Tabs } from './tabs.tsx';
import { TopBar } from './top-bar.tsx';
import { ZoomBar } from './zoom-bar.tsx';

/** A narrow screen shows one of them at a time. */
const PANES = { events: 'Events', diagram: 'Diagram', side: 'Details' };

export function App({ trunk }: { readonly trunk: Scene }) {
  const [asked, changeView] = useView(trunk.run);
  const [pane, setPane] = useState<keyof typeof PANES>('diagram');
  const change = (part: Partial<View>): void => {
    if (part.tab !== undefined) setPane('side');
    changeView(part);
  };
  const branches = useBranches(trunk, asked.branch, change);
  const { scene, origin } = branches.line;
  const { run } = scene;
  const view = useMemo(() => clampView(asked, run), [asked, run]);
  const { at, server, message, filter, tab } = view;
  const [theme, toggleTheme] = useTheme();
  const [help, setHelp] = useState(false);
  const [brief, setBrief] = useState(true);
  const matches = useMatches(run, filter);
  const camera = useCamera(scene, at - 1, matches.found);
  const place = useRef<HTMLInputElement>(null);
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
  const commands = commandsOf({
    camera,
    view,
    change,
    always: {
      'go-to': () => place.current?.focus(),
      filter: () => filterInput.current?.select(),
      story: () => setBrief(!brief),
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
        place={place}
        go={go}
        commands={commands}
      />
      <main class="stage">
        <Brief branches={branches} at={at} open={brief} go={go} commands={commands} />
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
          </section>
          <Diagram
            camera={camera}
            view={view}
            theme={theme}
            change={change}
            onMessage={follow}
            onServer={selectServer}
          />
          <ZoomBar scene={camera.scene} range={view.range} commands={commands} />
          <Tabs tab={tab} onTab={(next) => change({ tab: next })}>
            <Panel branches={branches} view={view} go={go} onMessage={follow} commands={commands} />
          </Tabs>
        </div>
      </main>
      <StatusLine run={run} at={at} />
      <Help open={help} theme={theme} onClose={() => setHelp(false)} />
    </Hues.Provider>
  );
}
