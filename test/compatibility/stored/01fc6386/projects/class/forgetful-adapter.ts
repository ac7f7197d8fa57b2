/** This adapter never writes entries, so the log in memory differs from the written one. */
import boot from './adapter.ts';

export default (runtime) => boot({ ...runtime, storage: { ...runtime.storage, append: async () => {} } });
