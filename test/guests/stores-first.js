/** A correct class that stores its next state with one call, and adopts that state only afterwards. */

const TIMING = {
  electionTimeoutMinUs: 150_000,
  electionTimeoutMaxUs: 300_000,
  heartbeatUs: 50_000,
};

/** `init` and `step` are those of the pure template. */
export function bootWith({ init, step }, runtime) {
  const { id, peers, storage } = runtime;
  const config = { id, peers, noopOnElection: false, maxEntriesPerMessage: 64, ...TIMING };
  const timers = new Map();
  let state;
  let queue = Promise.resolve();
  const enqueue = (task) => (queue = queue.then(task));

  function changeTimer({ type, timer, minUs, maxUs }) {
    clearTimeout(timers.get(timer));
    timers.delete(timer);
    if (type === 'cancelTimer') return;
    const fire = () => timers.get(timer) === own && handle({ type: 'timer', timer });
    const own = setTimeout(
      () => void enqueue(fire),
      (minUs + Math.random() * (maxUs - minUs)) / 1_000,
    );
    timers.set(timer, own);
  }

  function adopt(next) {
    state = next.state;
    for (const effect of next.effects) {
      if (effect.type === 'send') runtime.send(effect.to, effect.message);
      else if ('timer' in effect) changeTimer(effect);
      else if (effect.type === 'apply')
        effect.entries.forEach(({ command }, i) => runtime.apply(effect.first + i, command));
    }
  }

  async function handle(input) {
    const next = step(config, state, input);
    const { term, votedFor, log, lastWrite } = next.state;
    const writes = lastWrite !== state.lastWrite;
    if (writes) await storage.saveAll(term, votedFor || null, log);
    adopt(next);
    if (writes) await handle({ type: 'persisted', token: lastWrite });
  }

  adopt(
    init(config, {
      term: storage.term,
      votedFor: storage.votedFor ?? 0,
      entries: storage.entries(),
    }),
  );
  return {
    receive: (from, message) => void enqueue(() => handle({ type: 'message', from, message })),
    propose: (command) =>
      enqueue(() => handle({ type: 'propose', id: '', command })).then(
        () => state.role === 'leader',
      ),
    show() {
      const { role, term, votedFor, commitIndex, log } = state;
      return { role, term, votedFor: votedFor || null, commitIndex, log };
    },
  };
}
