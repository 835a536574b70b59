/** Groups under faults: what must hold holds. That it can fail, the mutations show. */
import { expect, test } from 'vitest';
import { withoutWiderWorld } from '../cluster/settings.ts';
import { runSeed } from '../run-seed.ts';
import type { GroupKind } from './group-settings.ts';

const kinds: readonly GroupKind[] = ['eager', 'cooperative', 'consumer', 'mixed'];

test.each(kinds)('a group (%s) keeps its promises', async (kind) => {
  const options = { seed: 5, faultMs: 15_000, settings: { ...withoutWiderWorld, groups: [kind] } };
  const first = await runSeed(options);
  expect(first.violation, first.state).toBeUndefined();
  // Members of both protocols are in it, and the rest of a run is the same twice in simulation.test.ts.
  if (kind !== 'mixed') return;
  const second = await runSeed(options);
  expect(second.traceHash).toBe(first.traceHash);
});
