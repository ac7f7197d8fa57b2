/**
 * What the main thread has made for its workers, such as bundles. Node copies environment data to a
 * thread as it starts. This module also lists the data, for threads that were started in advance.
 */
import { setEnvironmentData, type Serializable } from 'node:worker_threads';

export type Inheritance = ReadonlyMap<string, Serializable>;

const shared = new Map<string, Serializable>();

/** Makes `value` available to workers, which read it with `getEnvironmentData`. */
export function shareWithWorkers(key: string, value: Serializable): void {
  shared.set(key, value);
  setEnvironmentData(key, value);
}

/** Everything that this thread has shared so far. */
export function inheritance(): Inheritance {
  return shared;
}

/** Gives a running worker the data that it would have if it started now. */
export function inherit(data: Inheritance): void {
  for (const [key, value] of data) setEnvironmentData(key, value);
}
