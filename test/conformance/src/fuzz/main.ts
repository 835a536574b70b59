/**
 * Entry point of `npm run fuzz`. Fuzzes the decoders and a live broker's socket from one seed for the given time, and
 * prints statistics. On failure, it prints a replay command and exits with code 1.
 */
import { readFlags } from '@tidelog/harness';
import { runFuzz } from './run-fuzz.ts';

const help = `npm run fuzz                              fuzz for one minute with a random seed
npm run fuzz -- --seed 7 --minutes 10     set the seed and the duration
npm run fuzz -- --seed 7 --walk 1234      replay a single socket walk

A fifth of the time goes to the decoders, and the rest to the socket of a real broker that also serves a canary client.
On failure, it prints a replay command and exits with code 1.`;

const values = readFlags(help, {
  seed: { type: 'string', default: String(Math.floor(Math.random() * 2 ** 31)) },
  minutes: { type: 'string', default: '1' },
  walk: { type: 'string' },
});
const seed = Number(values.seed);
const walk = values.walk === undefined ? undefined : Number(values.walk);
console.log(`seed ${seed}`);
const report = await runFuzz({
  seed,
  durationMs: Number(values.minutes) * 60_000,
  ...(walk === undefined ? {} : { walk }),
  onProgress: (line) => console.log(line),
});
console.log(report.text);
if (report.failures.length > 0) {
  for (const failure of report.failures) console.error(`FAILED: ${failure}`);
  const replay = report.failedWalk === undefined ? '' : ` --walk ${report.failedWalk}`;
  console.error(`Replay with: npm run fuzz -- --seed ${seed}${replay}`);
  process.exitCode = 1;
}
