/** An in-memory LevelDB. It is one file on the simulator's disk, because batches are atomic. */
import memdown from 'memdown';

const nothing = () => {};

/** `onBatch` receives each batch before it is written, and returns a callback for when it is durable. */
export const levelOn = ({ disk, store }, onBatch) =>
  function open() {
    const level = memdown();
    const kept = { ...disk.level };
    const { _batch: batch } = level;
    const all = Object.entries(kept).map(([key, value]) => ({ type: 'put', key, value }));
    batch.call(level, all, {}, nothing);
    level._batch = (operations, options, done) => {
      const onDurable = onBatch(operations);
      batch.call(level, operations, options, nothing);
      for (const { type, key, value } of operations) {
        if (type === 'put') kept[key] = value;
        else delete kept[key];
      }
      void store('level', { ...kept }).then(() => {
        onDurable();
        done();
      });
    };
    return level;
  };
