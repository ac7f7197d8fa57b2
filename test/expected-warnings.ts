/** A passing run of the tests prints no warning, so that a new one stands out. */
import { afterAll, beforeAll } from '@jest/globals';

/** Hides the warnings with these codes, which the tests of the calling file cause on purpose. */
export function hideWarnings(...codes: readonly string[]): void {
  const emit = process.emitWarning.bind(process);
  beforeAll(() => {
    process.emitWarning = ((text: string, options?: NodeJS.EmitWarningOptions): void => {
      if (!codes.includes(options?.code ?? '')) emit(text, options);
    }) as typeof emit;
  });
  afterAll(() => void (process.emitWarning = emit));
}
