import { metadataTopicId as topicId, must, zeroUuid } from '@tidelog/base';
import { emptyMetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { encodeGroupRecord } from '../../group/core/group-record-codec.ts';
import { OffsetRecordReader } from '../../group/core/offsets/offset-record-codec.ts';
import { GroupHarness, idOf } from '../../testing/group-harness.ts';
import { OffsetRewind, type RestoredEnds } from './rewind.ts';

/** The partitions 0 to 2 were restored up to offset 10. */
const ends: RestoredEnds = {
  topics: emptyMetadataImage.topics,
  endOf: (id, partition) => (id !== zeroUuid && partition <= 2 ? 10 : undefined),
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

test.each([
  { name: 'its ID', id: topicId, offset: 0, listed: [0], rewound: [] },
  { name: 'its ID', id: topicId, offset: -1, listed: [], rewound: [] },
  { name: 'no ID', id: zeroUuid, offset: 11, listed: [11], rewound: [10] },
  { name: 'the ID of its predecessor', id: idOf('deleted'), offset: 5, listed: [], rewound: [undefined] },
])(
  'offset $offset of a topic with $name is listed as $listed and rewound to $rewound',
  ({ id, offset, listed, rewound }) => {
    const cluster = new GroupHarness();
    cluster.createTopic('orders', 1, topicId);
    const { topics } = cluster.image;
    const value = { offset, topicId: id, leaderEpoch: 4, metadata: '', commitTimestamp: 1, expireTimestamp: -1 };
    const log = [
      { key: Buffer.alloc(1), value: null },
      encodeGroupRecord({ type: 'classicGroup', groupId: 'billing', value: null }),
      encodeGroupRecord({ type: 'offset', groupId: 'billing', topic: 'orders', partition: 0, value }),
    ];
    const rewind = new OffsetRewind();
    for (const record of log) rewind.load({ ...record, offset: 0, producerId: -1 });
    expect(Array.from(rewind.offsetsOf(must(topics.get('orders'))), (one) => one.offset)).toEqual(listed);
    const records = rewind.records({ topics, endOf: (of) => (of === topicId ? 10 : undefined) });
    expect(Array.from(records, (one) => new OffsetRecordReader().read(one.key, one.value).value?.offset)).toEqual(
      rewound,
    );
  },
);
