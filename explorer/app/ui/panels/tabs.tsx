/** The details pane: its tabs and the selected panel. Collapsed, it is a narrow strip of tabs. */
import type { ComponentChildren } from 'preact';
import { useRef, useMemo } from 'preact/hooks';
import type { SourceLocation } from '../../../../contract/peer.ts';
import { serverInFocus, type Tab, type View } from '../../model/view.ts';
import type { Branches } from '../common/branches.ts';
import type { Commands } from '../common/commands.ts';
import { Splitter } from '../common/splitter.tsx';
import { CausesPanel } from './causes.tsx';
import { InvariantsPanel } from './invariants.tsx';
import { LogsPanel } from './logs.tsx';
import { MessagePanel } from './message.tsx';
import { SourcePanel } from './source.tsx';
import { StatePanel } from './state.tsx';
import { WhatIfPanel } from './what-if.tsx';

const TITLES: Readonly<Record<Tab, string>> = {
  state: 'State',
  message: 'Message',
  source: 'Source',
  log: 'Logs',
  invariants: 'Invariants',
  causes: 'Causes',
  'what-if': 'What if',
};

interface Props {
  readonly tabs: readonly Tab[];
  readonly tab: Tab;
  readonly open: boolean;
  readonly onToggle: () => void;
  readonly onTab: (tab: Tab) => void;
  readonly children: ComponentChildren;
}

export function Tabs({ tabs, tab, open, onTab, onToggle, children }: Props) {
  const list = useRef<HTMLDivElement>(null);
  const turn = (event: KeyboardEvent): void => {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (by === undefined) return;
    const next = tabs[(tabs.indexOf(tab) + by + tabs.length) % tabs.length]!;
    onTab(next);
    list.current?.querySelector<HTMLElement>(`#tab-${next}`)?.focus();
    event.stopPropagation();
  };
  return (
    <section class="side" aria-label="Details">
      <button
        type="button"
        class="collapse"
        aria-label="Details panel"
        aria-expanded={open}
        title="Expand or collapse (p)"
        onClick={onToggle}
      >
        {open ? '»' : '«'}
      </button>
      <div class="tabs" role="tablist" aria-label="Details" ref={list} onKeyDown={turn}>
        {tabs.map((each) => (
          <button
            key={each}
            id={`tab-${each}`}
            type="button"
            role="tab"
            aria-selected={each === tab}
            aria-controls="details"
            tabIndex={each === tab ? 0 : -1}
            onClick={() => onTab(each)}
            // After a click, the arrow keys still step through the events.
            onMouseUp={({ currentTarget }) => currentTarget.blur()}
          >
            {TITLES[each]}
          </button>
        ))}
      </div>
      <div
        id="details"
        class={`details ${tab}`}
        role="tabpanel"
        aria-labelledby={`tab-${tab}`}
        tabIndex={0}
        key={tab}
      >
        {children}
      </div>
      {open && <Splitter name="details" edge="left" />}
    </section>
  );
}

interface PanelProps {
  readonly branches: Branches;
  readonly view: View;
  /** The line of the history's row that was chosen last. */
  readonly line: SourceLocation | undefined;
  readonly go: (at: number) => void;
  readonly onMessage: (message: number) => void;
  readonly commands: Commands;
}

/**
 * Renders the selected panel. It is memoised so that scrolling the diagram does not rerender it.
 */
export function Panel({ branches, view, line, go, onMessage, commands }: PanelProps) {
  const { scene } = branches.current;
  const { run } = scene;
  return useMemo(() => {
    const { at, message, tab, causes } = view;
    const server = serverInFocus(run, view);
    switch (tab) {
      case 'state':
        return <StatePanel run={run} at={at} server={server} />;
      case 'message':
        return <MessagePanel run={run} at={at} followed={message} go={go} onMessage={onMessage} />;
      case 'source':
        return <SourcePanel run={run} at={at} line={line} go={go} />;
      case 'log':
        return (
          <LogsPanel run={run} at={at} server={server} index={view.index} commands={commands} />
        );
      case 'invariants':
        return <InvariantsPanel run={run} go={go} />;
      case 'causes':
        return (
          <CausesPanel scene={scene} at={at} shown={causes} go={go} onShow={commands.causes} />
        );
      case 'what-if':
        return <WhatIfPanel branches={branches} at={at} server={server} />;
    }
  }, [scene, view, line, branches.replay, branches.isBusy]);
}
