/** The panel of the tab that is open. */
import { useMemo } from 'preact/hooks';
import type { Branches } from '../../live/use-branches.ts';
import type { Commands } from '../parts/commands.ts';
import { WhatIfPanel } from './what-if.tsx';
import { serverInFocus, type View } from '../../model/view.ts';
import { CausesPanel } from './causes.tsx';
import { InvariantsPanel } from './invariants.tsx';
import { LogsPanel } from './logs.tsx';
import { MessagePanel } from './message.tsx';
import { StatePanel } from './state.tsx';

interface Props {
  readonly branches: Branches;
  readonly view: View;
  readonly go: (at: number) => void;
  readonly onMessage: (message: number) => void;
  readonly commands: Commands;
}

/** While the diagram is scrolled nothing here changes, so nothing is made anew. */
export function Panel({ branches, view, go, onMessage, commands }: Props) {
  const { scene } = branches.line;
  const { run } = scene;
  return useMemo(() => {
    const { at, message, tab, causes } = view;
    const server = serverInFocus(run, view);
    switch (tab) {
      case 'state':
        return <StatePanel run={run} at={at} server={server} />;
      case 'message':
        return <MessagePanel run={run} at={at} followed={message} go={go} onMessage={onMessage} />;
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
  }, [scene, view, branches.replay, branches.isBusy]);
}
