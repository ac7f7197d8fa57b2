/** The members of `process` that describe an imaginary machine, on which nothing uses any resources. */
export const PROCESS_CONSTANTS = {
  cpuUsage: (): object => ({ user: 0, system: 0 }),
  execPath: '/node',
  memoryUsage: (): object => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 }),
};
