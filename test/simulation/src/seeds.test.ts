/** Runs fixed seeds. `npm run explore` runs random ones, and simulation.test.ts replays the regression seeds. */
import { expect, test } from 'vitest';
import { withAllFeatures, withoutExtendedFeatures } from './cluster/settings.ts';
import { runSeed } from './run-seed.ts';

test.each([1, 2, 3])('seed %i violates no invariant with all features', async (seed) => {
  // Other test files cover these features. Enabling them here would change what the fixed seeds do.
  const settings = {
    ...withAllFeatures,
    logDirMoves: false,
    tiering: false,
    shareGroups: false,
  };
  const { violation, state } = await runSeed({ seed, faultMs: 40_000, settings });
  expect(violation, state).toBeUndefined();
});

test.each([3, 4, 6])('seed %i violates no invariant at full length without the extended features', async (seed) => {
  const { violation, state } = await runSeed({ seed, settings: withoutExtendedFeatures });
  expect(violation, state).toBeUndefined();
});
