import { expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { withUncleanCoordinator } from './unclean-elections.ts';

test.each([0, 1])('only the crash of all coordinator replicas is reported to the backup, at ELR level %d', (elr) => {
  const topic = '__transaction_state';
  const harness = new CoreHarness({ bootstrapFeatures: new Map([['eligible.leader.replicas.version', elr]]) });
  harness.bringUp([1, 2]);
  harness.createTopic(topic, { replicationFactor: 2 });
  harness.apply([{ type: 'remoteCheckpoint', sequence: 1, key: 'c', recoveryPoint: 1, uncleanElectionOffset: 0 }]);
  const apply = harness.apply.bind(harness);
  harness.apply = (records) => apply(withUncleanCoordinator(harness.state.image, records));
  const { leader } = harness.partition(topic);
  harness.expireSessions(leader);
  expect(harness.state.image.remoteCheckpoint?.uncleanElectionOffset).toBe(0);
  harness.expireSessions(3 - leader);
  harness.bringUp([1, 2]);
  expect(harness.state.image.remoteCheckpoint?.uncleanElectionOffset).toBeGreaterThan(0);
});
