/** Planted bugs: sessions (dissertation §6.3). The log below them is right. */
import { COMPACTION } from '../../recipes/recipes.ts';
import type { CatalogueEntry } from '../planting/planted-bug.ts';
import { answerNotKept } from './answer-not-kept.ts';
import { answeredByIndex } from './answered-by-index.ts';
import { filteredOnArrival } from './filtered-on-arrival.ts';
import { repeatedRequest } from './repeated-request.ts';
import { sessionsExpireLocally } from './sessions-expire-locally.ts';
import { sessionsNotCaptured } from './sessions-not-captured.ts';

export const SESSION_BUGS: readonly CatalogueEntry[] = [
  {
    name: 'repeated-request',
    description: 'a request that a client repeats takes effect again',
    source: 'Raft §8, ktoso/akka-raft#64, sofastack/sofa-jraft#1014',
    rule: 'Servers remember the newest request of each client, and do not execute it again (dissertation §6.3).',
    peer: repeatedRequest,
    breaks: 'Linearizability',
    seeds: 15,
  },
  {
    name: 'sessions-not-captured',
    description: 'snapshots leave out which requests of clients have been applied',
    source: 'RedisLabs/redisraft#568',
    rule: 'The sessions of clients are part of the replicated state, and of each snapshot (dissertation §6.3).',
    peer: sessionsNotCaptured,
    breaks: 'Linearizability',
    seeds: 80,
    recipe: COMPACTION,
  },
  {
    name: 'answer-not-kept',
    description: 'a repeated request is not applied again, but its first answer is gone',
    source: 'dissertation §6.3',
    rule: 'Servers keep the answer to the newest request of each client, and give it again (dissertation §6.3).',
    peer: answerNotKept,
    breaks: 'Linearizability',
    seeds: 10,
  },
  {
    name: 'filtered-on-arrival',
    description: 'repeated requests are filtered when they arrive, not when they are applied',
    source: 'atomix/copycat#80',
    rule: 'The state machine itself skips a request that it has executed before (dissertation §6.3).',
    peer: filteredOnArrival,
    breaks: 'Linearizability',
    seeds: 25,
  },
  {
    name: 'answered-by-index',
    description: 'a client gets the answer to the command that replaced its own',
    source: "Students' Guide to Raft",
    rule: 'A command has taken effect only if the entry that is applied at its index has its term (Raft §5.3).',
    peer: answeredByIndex,
    breaks: 'Linearizability',
    seeds: 15,
  },
  {
    name: 'sessions-expire-locally',
    description: 'each server decides by itself when idle sessions expire',
    source: 'atomix/atomix#982, atomix/copycat#232',
    rule: 'Servers agree through the log on when a session expires, and refuse its requests from then on (dissertation §6.3).',
    peer: sessionsExpireLocally,
    breaks: 'Linearizability',
    seeds: 60,
    recipe: COMPACTION,
  },
];
