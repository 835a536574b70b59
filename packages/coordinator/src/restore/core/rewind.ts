/**
 * Lowers the consumer positions in a restored coordinator log to the restored log ends. A position beyond the end would
 * make the group skip the new records that are written at the lost offsets.
 */
import { zeroUuid, type Uuid } from '@tidelog/base';
import type { TopicImage, TopicsImage } from '@tidelog/metadata';
import { encodeGroupRecord } from '../../group/core/group-record-codec.ts';
import { OffsetRecordReader, offsetRecordTypes } from '../../group/core/offsets/offset-record-codec.ts';
import { OffsetStore } from '../../group/core/offsets/offset-store.ts';
import { prefixBytes } from '../../runtime/core/record-format.ts';
import type { EncodedRecord, LoadedRecord, ShardCore } from '../../runtime/core/shard-core.ts';
import { Timeline } from '../../runtime/core/timeline.ts';

export interface RestoredEnds {
  readonly topics: TopicsImage;
  /** Returns undefined for a partition that was not restored. */
  readonly endOf: (topicId: Uuid, partition: number) => number | undefined;
}

/** Replays one partition of an internal topic. Every transaction in it must have ended before `records` is called. */
export interface Rewind extends Pick<ShardCore<never, never>, 'load' | 'loadMarker'> {
  /** Returns the records to append. */
  records(ends: RestoredEnds): Iterable<EncodedRecord>;
}

/** The rewind of `__consumer_offsets`. It deletes the offsets of partitions that no longer exist. */
export class OffsetRewind implements Rewind {
  readonly #reader = new OffsetRecordReader();
  readonly #offsets = new OffsetStore(Object.assign(new Timeline(), { recording: false }));

  load({ key, value, producerId }: LoadedRecord): void {
    if (key.length < prefixBytes || !offsetRecordTypes.has(key.readInt16BE(0))) return;
    this.#offsets.replay(this.#reader.read(key, value), producerId);
  }

  loadMarker({ producerId, isCommit }: { readonly producerId: number; readonly isCommit: boolean }): void {
    this.#offsets.endTransaction(producerId, isCommit);
  }

  /** Yields the committed offsets in one topic, without those of another topic that had its name. */
  *offsetsOf({
    name,
    id,
  }: TopicImage): Generator<{ groupId: string; partition: number; offset: number; metadata: string }> {
    for (const [groupId, offsets] of this.#offsets.groups()) {
      for (const [partition, { topicId, offset, metadata }] of offsets.get(name) ?? [])
        if (offset >= 0 && (topicId === id || topicId === zeroUuid)) yield { groupId, partition, offset, metadata };
    }
  }

  *records({ topics, endOf }: RestoredEnds): Generator<EncodedRecord> {
    for (const [groupId, offsets] of this.#offsets.groups()) {
      for (const [topic, partitions] of offsets) {
        for (const [partition, committed] of partitions) {
          const topicId = committed.topicId === zeroUuid ? topics.get(topic)?.id : committed.topicId;
          const end = endOf(topicId ?? zeroUuid, partition);
          if (end !== undefined && committed.offset <= end) continue;
          const value = end === undefined ? null : { ...committed, offset: end, leaderEpoch: -1 };
          yield encodeGroupRecord({ type: 'offset', groupId, topic, partition, value });
        }
      }
    }
  }
}
