/** A short fuzz run against the decoders and a live broker. Use `npm run explore -- fuzz` for longer runs. */
import { expect, test } from 'vitest';
import { runFuzz } from '../fuzz/run-fuzz.ts';

test('twenty seconds of fuzzing find no failures', async () => {
  const seed = Number(process.env['TIDELOG_FUZZ_SEED'] ?? 20_261_121);
  const report = await runFuzz({ seed, durationMs: 20_000 });
  console.log(`seed ${seed}\n${report.text}`);
  expect(report.failures, `npm run explore -- fuzz --seed ${seed}`).toEqual([]);
});
