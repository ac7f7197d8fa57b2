/** Typical student bugs in the key/value lab, each planted in the complete example. */
import type { LabKeyValue } from '../../api/api.ts';
import {
  KeyValueClerk,
  keyValue,
  KeyValueServer,
  type Reply,
  type Request,
} from '../complete/key-value.ts';

type ServerArgs = Parameters<LabKeyValue['startServer']>;

function withServer(Kind: new (...args: ServerArgs) => KeyValueServer): LabKeyValue {
  return { ...keyValue, startServer: (...args) => new Kind(...args) };
}

/** A retried request takes effect again. */
export const repeatedRequest = withServer(
  class extends KeyValueServer {
    override execute(request: Request): void {
      delete this.answered[request.client];
      super.execute(request);
    }
  },
);

/** Snapshots omit the duplicate table, so a retry after a restore takes effect again. */
export const requestsNotCaptured = withServer(
  class extends KeyValueServer {
    override capture(): Uint8Array {
      return new TextEncoder().encode(JSON.stringify({ values: this.values, answered: {} }));
    }
  },
);

/**
 * Duplicates are filtered on arrival, but both copies may be in the log before either is applied
 * (atomix/copycat#80).
 */
export const filteredOnArrival = withServer(
  class extends KeyValueServer {
    override request(request: Request): Promise<Reply> {
      const answer = this.answered[request.client];
      if (answer === undefined || answer.sequence < request.sequence) return super.request(request);
      return Promise.resolve({ isDone: true, value: answer.value });
    }

    override execute(request: Request): void {
      delete this.answered[request.client];
      super.execute(request);
    }
  },
);

/**
 * A request succeeds once its index is applied, whichever command is there (Students' Guide to
 * Raft).
 */
export const answeredByIndex = withServer(
  class extends KeyValueServer {
    applied = 0;

    override async request(request: Request): Promise<Reply> {
      const { index, isLeader } = this.raft.start(JSON.stringify(request));
      if (!isLeader) return { isDone: false, value: '' };
      while (!this.isKilled && this.applied < index) await this.env.sleep(15);
      return { isDone: !this.isKilled, value: this.values[request.key] ?? '' };
    }

    override execute(request: Request): void {
      this.applied++;
      super.execute(request);
    }
  },
);

/** Each server expires sessions by its local clock (atomix/atomix#982). */
export const expiredByClock = withServer(
  class extends KeyValueServer {
    constructor(...args: ServerArgs) {
      super(...args);
      this.env.go(async () => {
        while (!this.isKilled) {
          const earlier = Object.entries(this.answered);
          await this.env.sleep(50);
          for (const [client, answer] of earlier) {
            if (this.answered[Number(client)] === answer) delete this.answered[Number(client)];
          }
        }
      });
    }
  },
);

/** The leader serves reads without confirming its leadership. */
export const readAtOnce = withServer(
  class extends KeyValueServer {
    override request(request: Request): Promise<Reply> {
      if (request.do !== 'get' || !this.raft.getState().isLeader) return super.request(request);
      return Promise.resolve({ isDone: true, value: this.values[request.key] ?? '' });
    }
  },
);

/** The clerk only ever contacts the first server. */
export const oneServerOnly: LabKeyValue = {
  ...keyValue,
  makeClerk: (servers, env) => new KeyValueClerk([servers[0]!], env),
};

/** The server does not expose its Raft. */
export const raftHidden: LabKeyValue = {
  ...keyValue,
  startServer: (...args) => ({ ...keyValue.startServer(...args), raft: undefined as never }),
};

export const methodMissing: LabKeyValue = {
  ...keyValue,
  makeClerk: (servers) => ({
    get: async () => (await servers[0]!.call<string>('read', {})) ?? '',
    put: async () => undefined,
    append: async () => undefined,
  }),
};

async function todo(): Promise<never> {
  throw new Error('not written yet');
}

export const clerkThrows: LabKeyValue = {
  ...keyValue,
  makeClerk: () => ({ get: todo, put: todo, append: todo }),
};
