import { metadataTopicId, must, zeroUuid } from '@tidelog/base';
import { Fetch, FetchSnapshot } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MetadataLog } from './storage/metadata-log.ts';
import { SnapshotStore } from './storage/snapshot-store.ts';
import { memoryWorld, openNode, Recorder } from './testing/node-fixture.ts';

async function startLeader() {
  const fixture = await openNode({ world: memoryWorld(), directory: '/a', config: { fetchMaxBytes: 1000 } });
  onTestFinished(() => fixture.close());
  onTestFinished(() => void vi.restoreAllMocks());
  const recorder = new Recorder();
  fixture.node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  for (let count = 1; count <= 3; count++) {
    fixture.node.append([Buffer.alloc(600)], { epoch: 1 });
    await recorder.until(({ values }) => values.length === count);
  }
  return fixture.node;
}

const partition = { partition: 0, currentLeaderEpoch: 1, replicaDirectoryId: zeroUuid };

test('a fetch of the metadata log has a size limit, and its read is canceled when the connection closes', async () => {
  const { handlers } = await startLeader();
  const read = vi.spyOn(MetadataLog.prototype, 'read');
  const partitions = [{ ...partition, fetchOffset: 1, lastFetchedEpoch: 1, partitionMaxBytes: 1e9 }];
  const input = { maxWaitMs: 0, minBytes: 1, topics: [{ topicId: metadataTopicId, partitions }] };
  const request = Fetch.request.decode(Fetch.request.encode({ ...input, forgottenTopicsData: [] }, 17), 17);
  const context = { apiVersion: 17, listenerName: 'CONTROLLER', closed: false };
  const { responses } = await handlers.fetch(request, context);
  const { byteLength } = must(responses[0]?.partitions[0]?.records);
  expect(Math.floor(byteLength / 600)).toBe(1);
  context.closed = true;
  expect(read.mock.lastCall?.[0].isCanceled?.()).toBe(true);
});

test('snapshot reads wait for each other, and those of a closed connection are skipped', async () => {
  const node = await startLeader();
  await node.createSnapshot({ offset: 4, epoch: 1 }, []);
  const context = { apiVersion: 1, listenerName: 'CONTROLLER', closed: false };
  const read = vi.spyOn(SnapshotStore.prototype, 'readBytes');
  const partitions = [{ ...partition, snapshotId: { endOffset: 4, epoch: 1 }, position: 0 }];
  const encoded = FetchSnapshot.request.encode({ topics: [{ name: '__cluster_metadata', partitions }] }, 1);
  const request = FetchSnapshot.request.decode(encoded, 1);
  const responses = Array.from({ length: 50 }, () => node.handlers.fetchSnapshot(request, context));
  await responses[0];
  context.closed = true;
  await Promise.all(responses);
  expect(read).toHaveBeenCalled();
  expect(read.mock.calls.length).toBeLessThanOrEqual(12);
});
