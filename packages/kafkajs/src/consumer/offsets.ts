/** Places in partitions, as programs name them. */
import { partitionIn } from '../check.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface TopicPartitionOffset extends TopicPartition {
  offset: string;
}

export interface TopicPartitionOffsetAndMetadata extends TopicPartitionOffset {
  metadata?: string | null;
}

/** Throws what is wrong with it. -1 for the end and -2 for the beginning are names of places, and not offsets. */
export function checkPlace(
  place: TopicPartitionOffsetAndMetadata,
  { mayBeNamed }: { readonly mayBeNamed: boolean },
): void {
  const { topic, partition, offset, metadata = null } = place;
  const reject = (text: string): never => {
    throw new KafkaJSNonRetriableError(text);
  };
  if (!topic) reject(`a topic is needed, not ${topic}`);
  partitionIn(partition);
  if (!/^-?\d+$/.test(offset)) reject(`an offset is a whole number, not ${offset}`);
  if (Number(offset) < (mayBeNamed ? -2 : 0)) reject(`the offset ${offset} is below zero`);
  if (metadata !== null && typeof metadata !== 'string') {
    reject(`an offset's metadata is text or null, not ${String(metadata)}`);
  }
}
