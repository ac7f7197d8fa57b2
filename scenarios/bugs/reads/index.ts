/** Planted bugs: reads (dissertation §6.4). */
import { MINORITIES, USURPERS } from '../../recipes/recipes.ts';
import type { CatalogueEntry } from '../planting/planted-bug.ts';
import { leaseDuringTransfer } from './lease-during-transfer.ts';
import { leaseFromAnswer } from './lease-from-answer.ts';
import { leaseUntilStepDown } from './lease-until-step-down.ts';
import { leaseWithoutMargin } from './lease-without-margin.ts';
import { promiseForgotten } from './promise-forgotten.ts';
import { readAtFollower } from './read-at-follower.ts';
import { readBeforeApply } from './read-before-apply.ts';
import { readBeforeOwnCommit } from './read-before-own-commit.ts';
import { readQuorumOneShort } from './read-quorum-one-short.ts';
import { unconfirmedRead } from './unconfirmed-read.ts';

export const READ_BUGS: readonly CatalogueEntry[] = [
  {
    name: 'unconfirmed-read',
    description: 'a leader answers reads without asking whether it still leads',
    source: 'hashicorp/consul#54, deventlab/d-engine#381',
    rule: 'Before a leader answers a read, a majority must have confirmed after its arrival that it leads (dissertation §6.4).',
    peer: unconfirmedRead,
    breaks: 'Fresh Reads',
    seeds: 10,
    recipe: MINORITIES,
  },
  {
    name: 'read-before-own-commit',
    description: 'a new leader answers reads before it has committed an entry of its own',
    source: 'etcd-io/etcd#7331, tikv/raft-rs commit 8c95a3f, RedisLabs/redisraft#18',
    rule: 'A leader knows what is committed only once an entry of its own term is (dissertation §6.4).',
    peer: readBeforeOwnCommit,
    breaks: 'Fresh Reads',
    seeds: 25,
  },
  {
    name: 'read-quorum-one-short',
    description: 'one server less than a majority confirms a leader for its reads',
    source: 'databendlabs/openraft commit d60f1e85',
    rule: 'It takes a majority to know that no other leader was elected (dissertation §6.4).',
    peer: readQuorumOneShort,
    breaks: 'Fresh Reads',
    seeds: 10,
    recipe: MINORITIES,
  },
  {
    name: 'read-at-follower',
    description: 'followers answer reads from what they know to be committed',
    source: 'dissertation §6.4',
    rule: 'A follower must ask the leader how far a read has to see (dissertation §6.4).',
    peer: readAtFollower,
    breaks: 'Fresh Reads',
    seeds: 15,
  },
  {
    name: 'lease-from-answer',
    description: 'a lease counts from its grant, not from the request',
    source: 'dissertation §6.4.1, sofastack/sofa-jraft#25',
    rule: 'A lease counts from the moment at which the leader asked for it (dissertation §6.4.1).',
    peer: leaseFromAnswer,
    breaks: 'Fresh Reads',
    seeds: 60,
    recipe: USURPERS,
    peers: 3,
  },
  {
    name: 'lease-during-transfer',
    description: 'a leader that hands over keeps its lease',
    source: 'tikv/tikv#1593, databendlabs/openraft#1747',
    rule: 'Servers elect the successor at once, so the lease ends before a transfer (dissertation §6.4.1).',
    peer: leaseDuringTransfer,
    breaks: 'Fresh Reads',
    seeds: 60,
    recipe: USURPERS,
    peers: 3,
  },
  {
    name: 'promise-forgotten',
    description: 'a server that restarts votes at once, although its leader holds a lease',
    source: 'tikv/tikv#15035',
    rule: 'A promise outlives a crash: whoever restarts waits for the shortest election timeout (dissertation §6.4.1).',
    peer: promiseForgotten,
    breaks: 'Fresh Reads',
    seeds: 80,
    recipe: USURPERS,
    peers: 3,
  },
  {
    name: 'lease-without-margin',
    description: 'a lease lasts as long as the promises that it rests on',
    source: 'dissertation §6.4.1',
    rule: 'A lease ends before its promises even if the leader has the slowest clock (dissertation §6.4.1).',
    peer: leaseWithoutMargin,
    breaks: 'Fresh Reads',
    seeds: 150,
    recipe: USURPERS,
    peers: 3,
  },
  {
    name: 'read-before-apply',
    description: 'a read is answered before the service has applied what it has to see',
    source: 'dissertation §6.4',
    rule: 'A server answers a read once its service has applied everything up to the read index (dissertation §6.4).',
    peer: readBeforeApply,
    breaks: 'Fresh Reads',
    seeds: 70,
  },
  {
    name: 'lease-until-step-down',
    description: 'a leader keeps its lease until it steps down',
    source: 'tikv/tikv#964, sofastack/sofa-jraft#34',
    rule: 'A lease ends before the promises that it rests on, whether or not the leader has noticed anything (dissertation §6.4.1).',
    peer: leaseUntilStepDown,
    breaks: 'Fresh Reads',
    seeds: 15,
    recipe: USURPERS,
    peers: 3,
  },
];
