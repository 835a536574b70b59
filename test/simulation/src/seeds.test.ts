/**
 * Runs fixed seeds at full length, without the extended features. `npm run explore` runs random seeds, and
 * simulation.test.ts replays the regression seeds.
 */
import { expect, test } from 'vitest';
import { withoutExtendedFeatures } from './cluster/settings.ts';
import { runSeed } from './run-seed.ts';

test.each([1, 2, 3, 4, 5, 6])('seed %i violates no invariant', { timeout: 600_000 }, async (seed) => {
  const { violation, state } = await runSeed({ seed, settings: withoutExtendedFeatures });
  expect(violation, state).toBeUndefined();
});
