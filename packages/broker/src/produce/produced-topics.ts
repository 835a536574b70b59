/** The batches of a produce request. Each batch header is parsed once here and reused by all later stages. */
import type { Chunks, Uuid } from '@tidelog/core';
import { readBatchHeader, type BatchHeader, type Produce, type RequestOf } from '@tidelog/protocol';

export interface ProducedBatch {
  readonly index: number;
  readonly records: Chunks | null;
  /** The unvalidated batch header, or undefined if the data is too short to contain one. */
  readonly header: BatchHeader | undefined;
}

export interface ProducedTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly batches: readonly ProducedBatch[];
}

export function producedTopics({ topicData }: RequestOf<typeof Produce>): ProducedTopic[] {
  return topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    batches: partitionData.map(({ index, records }) => {
      return { index, records, header: records === null ? undefined : readBatchHeader(records, 0) };
    }),
  }));
}
