/**
 * Runs dynamic quorums with voter changes. To prove that these checks can detect bugs, voter-mutations.ts injects some
 * on purpose.
 */
import { expect, test } from 'vitest';
import { withoutOptionalFeatures, type QuorumKind } from '../cluster/settings.ts';
import { voterFaults } from '../faults/voter-faults.ts';
import { runSeed } from '../run-seed.ts';

const kinds: readonly QuorumKind[] = ['dynamic', 'auto-join', 'upgraded'];

test.each(kinds)('a quorum (%s) violates no invariant while its voters change', async (quorum) => {
  const options = {
    seed: 101,
    faultMs: 35_000,
    faults: voterFaults,
    settings: { ...withoutOptionalFeatures, quorum },
  };
  const first = await runSeed(options);
  expect(first.violation, first.state).toBeUndefined();
  expect(first.injected.size).toBeGreaterThan(0);
  if (quorum !== 'dynamic') return;
  const second = await runSeed(options);
  expect(second.traceHash).toBe(first.traceHash);
});
