/** lowdb renames a file that it has not synced, so this storage survives only kills. */
import { JSONFilePreset } from 'lowdb/node';
import { adapter, empty } from './whole-state.js';

let db;

export default adapter({
  prepare: async () => (db = await JSONFilePreset('/state', empty())),
  read: () => db.data,
  write: (data) => Object.assign(db, { data }).write(),
});
