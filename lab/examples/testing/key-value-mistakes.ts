/** Mistakes that students make in the third part, each planted in the complete service. */
import type { LabKeyValue } from '../../api/key-value.ts';
import {
  KeyValueClerk,
  keyValue,
  KeyValueServer,
  type Reply,
  type Request,
} from '../complete/key-value.ts';

type ServerArgs = Parameters<LabKeyValue['startServer']>;

function served(Kind: new (...args: ServerArgs) => KeyValueServer): LabKeyValue {
  return { ...keyValue, startServer: (...args) => new Kind(...args) };
}

/** A request that a clerk repeats takes effect again. */
export const repeatedRequest = served(
  class extends KeyValueServer {
    override execute(request: Request): void {
      delete this.answered[request.client];
      super.execute(request);
    }
  },
);

/** Nor is it known to be a repeated one behind a snapshot. */
export const requestsNotCaptured = served(
  class extends KeyValueServer {
    override capture(): Uint8Array {
      return new TextEncoder().encode(JSON.stringify({ values: this.values, answered: {} }));
    }
  },
);

/** Repeated requests are filtered where they come in, but both may be in the log before one is applied (atomix/copycat#80). */
export const filteredAtTheDoor = served(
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

/** A command counts as done when its index is applied, whatever stands there by then (Students' Guide to Raft). */
export const answeredByIndex = served(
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

/** Each server lets sessions expire by its own clock (atomix/atomix#982). */
export const expiredByClock = served(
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

/** A leader reads without asking the others whether it still leads. */
export const readAtOnce = served(
  class extends KeyValueServer {
    override request(request: Request): Promise<Reply> {
      if (request.do !== 'get' || !this.raft.getState().isLeader) return super.request(request);
      return Promise.resolve({ isDone: true, value: this.values[request.key] ?? '' });
    }
  },
);

/** A clerk asks the first server, whoever leads. */
export const oneServerOnly: LabKeyValue = {
  ...keyValue,
  makeClerk: (servers, env) => new KeyValueClerk([servers[0]!], env),
};

/** The server keeps its Raft to itself. */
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
