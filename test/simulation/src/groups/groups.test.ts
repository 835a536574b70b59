/**
 * Runs consumer groups under faults. To prove that these checks can detect bugs, group-mutations.ts injects some on
 * purpose.
 */
import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { runSeed } from '../run-seed.ts';
import type { GroupKind } from './group-settings.ts';

const kinds: readonly GroupKind[] = ['eager', 'cooperative', 'consumer', 'mixed'];

test.each(kinds)('a consumer group (%s) violates no invariant under faults', async (kind) => {
  const options = {
    seed: 5,
    faultMs: 15_000,
    settings: { ...withoutOptionalFeatures, groups: [kind], connectionFaults: true },
  };
  const first = await runSeed(options);
  expect(first.violation, first.state).toBeUndefined();
  // Check determinism only for the mixed group, which covers both protocols.
  if (kind !== 'mixed') return;
  const second = await runSeed(options);
  expect(second.traceHash).toBe(first.traceHash);
});
