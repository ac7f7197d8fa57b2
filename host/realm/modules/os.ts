/** Node's `os` for guests. It describes one imaginary machine, so that runs do not differ. */
export const EOL = '\n';
export const devNull = '/dev/null';
export const constants = { signals: { SIGHUP: 1, SIGINT: 2, SIGKILL: 9, SIGTERM: 15 } };
export const arch = (): string => 'x64';
export const availableParallelism = (): number => 1;
export const cpus = (): object[] => [{ model: '', speed: 0, times: {} }];
export const endianness = (): string => 'LE';
export const homedir = (): string => '/';
export const hostname = (): string => 'localhost';
export const networkInterfaces = (): object => ({});
export const platform = (): string => 'linux';
export const tmpdir = (): string => '/tmp';
export const type = (): string => 'Linux';
