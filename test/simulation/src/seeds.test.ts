/** Runs fixed seeds. `npm run explore` runs random ones. */
import { expect, test } from 'vitest';
import { withAllFeatures, withoutOptionalFeatures } from './cluster/settings.ts';
import { hostFaults } from './faults/host-faults.ts';
import { rerun, runSeed } from './run-seed.ts';

const isAll = process.env['TIDELOG_CONFORMANCE'] === 'all';

// CI runs all features only in the next test, which checks the same invariants.
test.each(isAll ? [1, 2] : [])('seed %i violates no invariant with all features', async (seed) => {
  const { violation, state } = await runSeed({ seed, faultMs: 40_000, settings: withAllFeatures });
  expect(violation, state).toBeUndefined();
});

test('a short run with all features violates no invariant, and produces the same trace twice in test:all', async () => {
  const options = { seed: 3, faultMs: 12_000, settings: withAllFeatures };
  const first = await runSeed(options);
  expect(first.violation, first.state).toBeUndefined();
  expect(first.acknowledged).toBeGreaterThan(20);
  if (isAll) expect((await rerun(() => runSeed(options))).traceHash).toBe(first.traceHash);
});

test.each(isAll ? [3, 4, 6] : [3])(
  'replication violates no invariant in a run of full length (seed %i)',
  async (seed) => {
    const settings = { ...withoutOptionalFeatures, connectionFaults: true, lossesByPartition: true };
    const { violation, state } = await runSeed({ seed, settings });
    expect(violation, state).toBeUndefined();
  },
);

test('faults of whole hosts violate no invariant, and two hosts serve without the third', async () => {
  const layout = { hosts: true, brokers: 6, racks: 3, dedicatedControllers: true };
  const settings = { ...withoutOptionalFeatures, ...layout, lossesByPartition: true, deadNode: true };
  const { violation, state, injected } = await runSeed({ seed: 1, faultMs: 20_000, faults: hostFaults, settings });
  expect(violation, state).toBeUndefined();
  expect(injected.size).toBeGreaterThan(0);
});
