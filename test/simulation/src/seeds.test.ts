/**
 * A few fixed seeds at full length, in the narrower world. Fresh ones are for `npm run explore`; those that
 * failed once are replayed by simulation.test.ts.
 */
import { expect, test } from 'vitest';
import { withoutWiderWorld } from './cluster/settings.ts';
import { runSeed } from './run-seed.ts';

test.each([1, 2, 3, 4, 5, 6])('seed %i keeps every promise', { timeout: 600_000 }, async (seed) => {
  const { violation, state } = await runSeed({ seed, settings: withoutWiderWorld });
  expect(violation, state).toBeUndefined();
});
