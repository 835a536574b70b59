import { metadataTopicId as topicId, zeroUuid } from '@tidelog/core';
import { emptyMetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { encodeGroupRecord } from '../../group/core/group-record-codec.ts';
import { OffsetRecordReader } from '../../group/core/offsets/offset-record-codec.ts';
import { decodeShareStateRecord, encodeShareStateRecord } from '../../share/core/share-state-records.ts';
import { DeliveryState } from '../../share/core/state-batches.ts';
import { OffsetRewind, ShareStateRewind, type RestoredEnds } from './rewind.ts';

/** The partitions 0 to 2 were restored up to offset 10. */
const ends: RestoredEnds = {
  topics: emptyMetadataImage.topics,
  endOf: (id, partition) => (id !== zeroUuid && partition <= 2 ? 10 : undefined),
  wallNow: 0,
};

function commit(rewind: OffsetRewind, partition: number, offset: number, producerId = -1): void {
  const value = { offset, topicId, leaderEpoch: 4, metadata: 'kept', commitTimestamp: 1, expireTimestamp: -1 };
  const record = encodeGroupRecord({ type: 'offset', groupId: 'billing', topic: 'orders', partition, value });
  rewind.load({ ...record, offset: 0, producerId });
}

test('offsets beyond a restored end are lowered, and those of lost partitions are deleted', () => {
  const rewind = new OffsetRewind();
  commit(rewind, 0, 10);
  commit(rewind, 0, 15, 7);
  rewind.loadMarker({ producerId: 7, isCommit: false });
  commit(rewind, 1, 15, 8);
  rewind.loadMarker({ producerId: 8, isCommit: true });
  commit(rewind, 3, 1);
  expect(Array.from(rewind.records(ends), ({ key, value }) => new OffsetRecordReader().read(key, value))).toMatchObject(
    [
      { partition: 1, value: { offset: 10, leaderEpoch: -1, metadata: 'kept' } },
      { partition: 3, value: null },
    ],
  );
});

test('share group state beyond a restored end is dropped, so that new records at those offsets are delivered', () => {
  const rewind = new ShareStateRewind();
  const acknowledged = { firstOffset: 8, lastOffset: 20, deliveryState: DeliveryState.ACKNOWLEDGED, deliveryCount: 1 };
  const updates = [
    { startOffset: 10, stateBatches: [] },
    { startOffset: 5, stateBatches: [acknowledged] },
    { startOffset: 15, stateBatches: [acknowledged] },
  ];
  for (const [partition, update] of updates.entries()) {
    const key = { groupId: 'workers', topicId, partition };
    const epochs = { snapshotEpoch: 0, leaderEpoch: 0 };
    const empty = { ...epochs, stateEpoch: 3, startOffset: 0, stateBatches: [], createTimestamp: 0, writeTimestamp: 0 };
    rewind.load({ ...encodeShareStateRecord({ type: 'snapshot', key, value: empty }), offset: 0, producerId: -1 });
    const value = { ...epochs, ...update };
    rewind.load({ ...encodeShareStateRecord({ type: 'update', key, value }), offset: 1, producerId: -1 });
  }
  expect(Array.from(rewind.records(ends), ({ key, value }) => decodeShareStateRecord(key, value))).toMatchObject([
    {
      key: { partition: 1 },
      value: { stateEpoch: 3, startOffset: 5, stateBatches: [{ firstOffset: 8, lastOffset: 9 }] },
    },
    { key: { partition: 2 }, value: { stateEpoch: 3, startOffset: 10, stateBatches: [] } },
  ]);
});
