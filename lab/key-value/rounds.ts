/**
 * The workload of most key/value tests (Go: `GenericTest`). Clients read and append for three
 * rounds of five seconds, with optional partitions and restarts. After each round, every key must
 * hold all its appends, exactly once and in order.
 */
import { ELECTION_TIMEOUT_MS } from '../harness/base-harness.ts';
import { Tasks } from '../harness/tasks.ts';
import type { KeyValueHarness } from './harness.ts';

const ROUNDS = 3;
const ROUND_MS = 5_000;
/** How long a partition lasts, plus a random 0..199 ms. */
const SPLIT_MS = 1_000;

export interface Rounds {
  readonly clients: number;
  /** Whether all servers are shut down and started again after each round. */
  readonly restarts?: boolean;
  /** Whether the network is repartitioned continually. */
  readonly partitions?: boolean;
  /** Whether clients share keys. Otherwise each has its own key and can predict its value. */
  readonly sharedKeys?: boolean;
}

export async function playRounds(h: KeyValueHarness, rounds: Rounds): Promise<void> {
  const { clients, partitions = false, restarts = false, sharedKeys = false } = rounds;
  const reader = h.clerk();
  for (let round = 0; round < ROUNDS; round++) {
    let isOver = false;
    const isDone = (): boolean => isOver;
    const written: string[] = [];
    const clerks = new Tasks();
    for (let client = 0; client < clients; client++) {
      clerks.start(async () => {
        written[client] = await runClient(h, client, sharedKeys ? clients : 0, isDone);
      });
    }
    const network = new Tasks();
    if (partitions) network.start(() => repartition(h, isDone));
    await h.sleep(ROUND_MS);
    isOver = true;
    if (partitions) {
      await network.join();
      h.connectAll();
      await h.sleep(ELECTION_TIMEOUT_MS);
    }
    if (restarts) {
      h.shutDownAll();
      await h.sleep(ELECTION_TIMEOUT_MS);
      h.restartAll();
    }
    await clerks.join();
    if (sharedKeys) continue;
    for (let client = 0; client < clients; client++) {
      const found = await reader.get(String(client));
      if (found !== written[client]) {
        h.fail(
          `expected all that client ${client} has appended, once and in order, found another value`,
        );
      }
    }
  }
}

/** Returns the expected final value of the client's key. `shared` is the number of shared keys. */
async function runClient(
  h: KeyValueHarness,
  client: number,
  shared: number,
  isDone: () => boolean,
): Promise<string> {
  const clerk = h.clerk();
  const random = h.stream(`client ${clerk.number}`);
  let expected = '';
  if (shared === 0) await clerk.put(String(client), expected);
  for (let count = 0; !isDone(); count++) {
    const key = String(shared === 0 ? client : random.int(shared));
    const value = `x ${clerk.number} ${count} y`;
    if (random.int(1000) < 500) {
      await clerk.append(key, value);
      expected += value;
    } else if (shared > 0 && random.int(1000) < 100) {
      await clerk.put(key, value);
    } else {
      const found = await clerk.get(key);
      if (shared === 0 && found !== expected) {
        h.fail(`expected client ${client} to read what it has appended, found another value`);
      }
    }
  }
  return expected;
}

/** Repeatedly partitions the servers into two random groups. */
async function repartition(h: KeyValueHarness, isDone: () => boolean): Promise<void> {
  await h.sleep(SPLIT_MS);
  while (!isDone()) {
    const isFirst = h.all.map(() => h.int(2) === 0);
    h.partition(
      h.all.filter((i) => isFirst[i]),
      h.all.filter((i) => !isFirst[i]),
    );
    await h.sleep(SPLIT_MS + h.int(200));
  }
}
