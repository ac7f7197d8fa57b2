/** The parts of Node's `util` that guests commonly need. */
type Constructor = (this: unknown, ...args: never[]) => unknown;
type Callback = (error: Error | null, value?: unknown) => void;

export function inherits(child: Constructor, parent: Constructor): void {
  Object.assign(child, { super_: parent });
  Object.setPrototypeOf(child.prototype, parent.prototype);
}

export const promisify =
  (run: (...args: unknown[]) => unknown) =>
  (...args: unknown[]): Promise<unknown> =>
    new Promise((done, fail) => {
      const finish: Callback = (error, value) => {
        if (error) fail(error);
        else done(value);
      };
      run(...args, finish);
    });

/** Omits the warning, since a guest's console output is discarded. */
export const deprecate = <T>(run: T): T => run;
