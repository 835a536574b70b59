import { expect, test } from 'vitest';
import { CoreHarness, noFaults } from '../testing/core-harness.ts';
import { decideBrokerHeartbeat } from './decisions/nodes/broker-heartbeat.ts';
import { decideMissingLeaders } from './periodic-decisions.ts';

test('the periodic check elects the remaining leaders if unfencing was only partly committed', () => {
  const harness = new CoreHarness();
  harness.bringUp([1]);
  harness.createTopic('t', { assignments: [[1], [1], [1]] });
  harness.expireSessions(1);
  const request = {
    brokerId: 1,
    brokerEpoch: harness.state.image.cluster.brokerEpoch(1),
    currentMetadataOffset: harness.nextOffset - 1,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
    cordonedLogDirs: null,
    progress: noFaults(),
    logDirs: [],
    logSizes: null,
  };
  const { records } = decideBrokerHeartbeat(harness.context, request, 1);
  // Simulate a controller failure between two batches.
  harness.apply(records.slice(0, 2));
  const leaders = (): number[] => [0, 1, 2].map((partition) => harness.partition('t', partition).leader);
  expect(leaders()).toEqual([1, -1, -1]);
  harness.heartbeat(1);
  harness.apply(decideMissingLeaders(harness.context).records);
  expect(leaders()).toEqual([1, 1, 1]);
});
