/**
 * Measures one case and the baseline, and prints both as JSON. Each case needs a fresh process,
 * because JIT optimisations for one case change the speed of the next.
 */
import { CASES, R0 } from './cases.ts';
import { measure } from './measure.ts';

const ROUNDS = 15;

const key = process.argv[2] ?? '';
const subject = CASES[key];
if (subject === undefined) throw new Error(`no case '${key}'`);
const [base, measurement] = measure([R0, subject], ROUNDS);
console.log(JSON.stringify({ base, measurement }));
