/** Runs a sample of the liveness scenarios. `npm run explore -- simulate --liveness all` runs all of them. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { ClusterSettings } from '../cluster/settings.ts';
import { runSeed } from '../run-seed.ts';
import type { Availability } from './liveness-check.ts';
import { directedRun, scenarioNamed, type LivenessScenario } from './partial-faults.ts';

async function run(scenario: LivenessScenario, settings: Partial<ClusterSettings> = {}): Promise<Availability> {
  const { violation, state, availability } = await runSeed({ seed: 1, ...directedRun(scenario, settings) });
  expect(violation, state).toBeUndefined();
  return must(availability);
}

// The tests of the mutations run several more scenarios.
test.each([
  'inbound connections lost on the controller',
  'replica Fetch responses lost outbound on the broker',
  'CPU starvation on the broker',
])('every partition accepts writes again: %s', async (name) => {
  const { leaderChanges } = await run(scenarioNamed(name));
  expect(leaderChanges).toBeGreaterThan(0);
});

test('every partition accepts writes again if all brokers of a host are unreachable', async () => {
  const settings = { hosts: true, brokers: 6, partitions: 6, dedicatedControllers: false };
  const { leaderChanges } = await run(scenarioNamed('broker listener unreachable on the controller'), settings);
  expect(leaderChanges).toBe(1);
});

test('an unreachable leader is replaced with the default durability settings', async () => {
  const settings = { minInsyncReplicas: 1, flushBeforeAck: false, separateMetadataVolume: false };
  const { leaderChanges } = await run(scenarioNamed('broker listener unreachable on the controller'), settings);
  expect(leaderChanges).toBe(1);
});

test.each(['all data disks are very slow', 'flapping listener on the broker', 'flapping disks on the controller'])(
  'self-healing does not reduce availability: %s',
  async (name) => {
    const scenario = scenarioNamed(name);
    const healed = await run(scenario);
    const unlimited = { ...scenario, maxLeaderChanges: Infinity };
    const unhealed = await run(unlimited, { overrides: { 'self.healing.enable': 'false' } });
    // The probe's writes are half a second apart, so equal outages can differ by that much.
    expect(healed.downtimeMs).toBeLessThanOrEqual(unhealed.downtimeMs + 1000);
  },
);
