/**
 * Checks searches by timestamp, which depend on the time indexes. Fetches a random batch from a leader and then sends
 * ListOffsets for the batch's largest timestamp. The result must be that batch or an earlier one.
 */
import { batchesOf, ErrorCode, Fetch, ListOffsets } from '@tidelog/protocol';
import { loadTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, type SimClient } from './sim-client.ts';

const intervalMs = 500;

export async function probeTimestamps(cluster: SimCluster, client: SimClient): Promise<void> {
  const highWatermarks = new Map<number, number>();
  for (;;) {
    await client.sleep(intervalMs * 2 * client.random.next());
    const partition = client.random.below(cluster.settings.partitions);
    const start = cluster.deletedRecords.endOf(`${loadTopic}-${partition}`);
    const offset = start + client.random.below(Math.max(1, (highWatermarks.get(partition) ?? 0) - start));
    const highWatermark = await probe(cluster, client, { partition, offset });
    if (highWatermark === undefined) await client.refresh();
    else highWatermarks.set(partition, highWatermark);
  }
}

/** Returns the leader's high watermark, or undefined if a request failed. */
async function probe(
  { deletedRecords, exempt }: SimCluster,
  client: SimClient,
  { partition, offset }: { readonly partition: number; readonly offset: number },
): Promise<number | undefined> {
  const leader = client.leaderOf(loadTopic, partition);
  const topicId = client.topicId(loadTopic);
  if (leader === undefined || topicId === undefined) return undefined;
  const { nodeId, leaderEpoch: currentLeaderEpoch } = leader;
  const to = { nodeId, channel: 'timestamps' };
  const partitions = [{ partition, currentLeaderEpoch, fetchOffset: offset, partitionMaxBytes: 1 }];
  const topics = [{ topic: loadTopic, topicId, partitions }];
  const fetch = { maxWaitMs: 0, minBytes: 0, maxBytes: 1, topics, forgottenTopicsData: [] };
  const fetched = (await client.send(to, Fetch, fetch).catch(onlyNetworkErrors))?.responses[0]?.partitions[0];
  if (fetched?.errorCode !== ErrorCode.NONE) return undefined;
  const [batch] = fetched.records === null ? [] : batchesOf(fetched.records);
  if (batch === undefined) return fetched.highWatermark;
  const { maxTimestamp: timestamp, lastOffset } = batch.header;
  const searches = [{ partitionIndex: partition, currentLeaderEpoch, timestamp }];
  const search = { replicaId: -1, isolationLevel: 0, topics: [{ name: loadTopic, partitions: searches }] };
  const found = (await client.send(to, ListOffsets, search).catch(onlyNetworkErrors))?.topics[0]?.partitions[0];
  if (found?.errorCode !== ErrorCode.NONE) return undefined;
  const name = `${loadTopic}-${partition}`;
  const isCorrect = found.offset >= 0 && found.offset <= lastOffset && found.timestamp >= timestamp;
  if (isCorrect) return fetched.highWatermark;
  if (offset < deletedRecords.endOf(name)) {
    exempt('deleted record');
    return fetched.highWatermark;
  }
  throw new Violation(
    'wrong offset for timestamp',
    `${name}: node ${nodeId} returned ${found.offset} for timestamp ${timestamp}, expected at most ${lastOffset}`,
  );
}
