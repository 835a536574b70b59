import { Chunks, must } from '@tidelog/base';
import { emptyBatches } from '@tidelog/log';
import { gapBatches } from '@tidelog/protocol/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const replicated = { origin: 'replication', leaderEpoch: 0, wallNow: 0 } as const;
const inEpoch0 = { partitionLeaderEpoch: 0 };

test.each([
  { name: 'an accepted loss', records: Chunks.join([...emptyBatches({ from: 0, to: 9 }, 0)]), isReplaced: true },
  { name: 'a gap batch', records: Chunks.of(...gapBatches(2)), isReplaced: false },
  { name: 'a batch of records', records: batchOf(['a', 'b'], inEpoch0), isReplaced: false },
])('a follower that ends within $name has its log replaced: $isReplaced', async ({ records, isReplaced }) => {
  const cluster = await ScriptedCluster.start({ brokers: 2, settings: { 'replica.fetch.backoff.ms': 10 } });
  onTestFinished(() => cluster.stop());
  cluster.disconnect(2, 1);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  await until(() => cluster.isSettled, 'the logs to open');
  const logOn = (id: number) => must(cluster.broker(id).replicas.get('events', 0)?.log);
  const follower = logOn(2);
  logOn(1).append(records, replicated);
  follower.append(batchOf(['a'], inEpoch0), replicated);
  await Promise.all([logOn(1).flush(), follower.flush()]);
  // A fetch from the log start is a full copy, so the follower does not discard its log for the missing records.
  follower.updateHighWatermark(1);
  follower.incrementLogStartOffset(1, 'retention');
  using append = vi.spyOn(follower, 'append');
  cluster.reconnect(2, 1);
  await until(() => append.mock.calls.length > 0, 'a fetch response');
  expect([follower.logEndOffset, follower.corruption !== undefined]).toEqual([1, isReplaced]);
});

test('a follower confirms the end of its log before the fetch that adds it to the ISR', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 2, settings: { 'replica.fetch.backoff.ms': 10 } });
  onTestFinished(() => cluster.stop());
  cluster.disconnect(2, 1);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1] });
  await until(() => cluster.isSettled, 'the logs to open');
  const logOn = (id: number) => must(cluster.broker(id).replicas.get('events', 0)?.log);
  logOn(1).append(batchOf(['a'], inEpoch0), replicated);
  await logOn(1).flush();
  const confirmedEnds: number[] = [];
  vi.spyOn(logOn(2), 'confirmEnd').mockImplementation(() => void confirmedEnds.push(logOn(2).logEndOffset));
  cluster.reconnect(2, 1);
  await until(() => cluster.controller.image.topics.partition(topicId, 0)?.isr.length === 2, 'the follower to join');
  expect(confirmedEnds).toContain(1);
});
