import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { emptyVoterFaults } from '../faults/controller-faults.ts';
import { runSeed } from '../run-seed.ts';

test.each([
  { nodes: 'dedicated controllers', dedicatedControllers: true },
  { nodes: 'combined nodes', dedicatedControllers: false },
])('a quorum of $nodes is recovered after two voters lose their disks', async ({ dedicatedControllers }) => {
  const { violation, state, injected } = await runSeed({
    seed: 1,
    faultMs: 30_000,
    faults: emptyVoterFaults,
    settings: { ...withoutOptionalFeatures, dedicatedControllers, separateMetadataVolume: true, flushBeforeAck: true },
  });
  expect(violation, state).toBeUndefined();
  expect(injected.get('several empty voters')).toBeGreaterThan(0);
});
