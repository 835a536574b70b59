/**
 * Tests that runs are deterministic, replays the regression seeds, and checks that the invariants detect each
 * deliberately injected bug (mutation).
 */
import { exemptions } from './oracle/exemptions.ts';
import { expect, test } from 'vitest';
import { withoutExtendedFeatures } from './cluster/settings.ts';
import { selectedForTests } from './mutating.ts';
import { detect } from './mutation-search.ts';
import { testedMutations } from './mutations.ts';
import { regressionSeeds, settingsOf } from './regression-seeds.ts';
import { runSeed } from './run-seed.ts';
import { tieringMutations } from './tiering/tiering-mutations.ts';

const faultMs = 12_000;
const mutations = selectedForTests(testedMutations);

test.each([1, 2])('seed %i passes and produces the same trace twice', { timeout: 600_000 }, async (seed) => {
  const first = await runSeed({ seed, faultMs, settings: withoutExtendedFeatures });
  expect(first.violation, first.state).toBeUndefined();
  expect(first.acknowledged).toBeGreaterThan(20);
  const second = await runSeed({ seed, faultMs, settings: withoutExtendedFeatures });
  expect(second.traceHash).toBe(first.traceHash);
});

test.each(regressionSeeds)('regression seed $seed passes: $found', async (regression) => {
  const { seed, faultSeconds } = regression;
  const settings = settingsOf(regression);
  const { violation, state } = await runSeed({ seed, faultMs: faultSeconds * 1000, settings });
  expect(violation, state).toBeUndefined();
});

test.each(mutations)('detects the mutation: $name', { timeout: 600_000 }, async (mutation) => {
  const detection = await detect(mutation);
  const without = { ...mutation, apply: () => () => undefined };
  // Without the mutation, the same faults must cause no violation.
  const { violation, state } = await runSeed({ ...detection, mutation: without });
  expect(violation, state).toBeUndefined();
});

test.each(exemptions)('a mutation is detected despite the exemption: %s', (exemption) => {
  expect([...mutations, ...tieringMutations].flatMap(({ despite = [] }) => despite)).toContain(exemption);
});
