/** Runs a property for a test that asserts on how it ends. */
import * as fc from 'fast-check';

/** Returns the outcome of `property`, also if it fails. Nothing reads its error or prints its counterexample. */
export async function checkProperty<Ts>(
  property: fc.Property<Ts>,
  parameters: fc.Parameters<Ts> = {},
): Promise<fc.RunDetails<Ts>> {
  let outcome!: fc.RunDetails<Ts>;
  const keep: fc.Plugin<Ts> = () => ({ onAllRunsComplete: (details) => void (outcome = details) });
  await fc.assert(property, {
    ...parameters,
    noDefaultPlugins: true,
    noGlobalPlugins: true,
    plugins: [...(parameters.plugins ?? []), keep],
  });
  return outcome;
}

/** Returns the message with which `fc.assert` would have failed. */
export async function reportOf<Ts>(
  outcome: fc.RunDetails<Ts>,
  options: fc.DefaultReporterOptions = { includeErrorInReport: true },
): Promise<string> {
  try {
    await fc.defaultReporter(options)<Ts>(0, new Map()).onAllRunsComplete!(outcome);
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('the property has passed');
}
