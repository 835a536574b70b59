/** Fills topics with what they would accumulate over a long time: keys, segments and producer IDs. */
import { Chunks } from '@tidelog/base';
import type { Connection } from '@tidelog/net';
import { buildBatch, ErrorCode, errorName, Produce, type BatchInput } from '@tidelog/protocol';

const hourMs = 3_600_000;
const maxInFlight = 20;
const timeoutMs = 300_000;
const value = Buffer.from('old');

/** Yields `count` keys twice, in batches of 1,000. Their timestamps advance by a minute per batch up to the present. */
export function* repeatedKeys(count: number): Generator<BatchInput> {
  const batches = Math.ceil((2 * count) / 1000);
  const now = Date.now();
  for (let index = 0; index < batches; index++) {
    const timestamp = now - (batches - index) * 60_000;
    const keyOf = (at: number): Buffer => Buffer.from(`key-${(index * 1000 + at) % count}`);
    yield { records: Array.from({ length: 1000 }, (_, at) => ({ key: keyOf(at), value, timestamp })) };
  }
}

/** Yields a batch for each of the last `count` hours. With a lower segment.ms, each one starts a segment. */
export function* hourlyBatches(count: number): Generator<BatchInput> {
  const now = Date.now();
  for (let age = count; age > 0; age--) yield { records: [{ key: null, value, timestamp: now - age * hourMs }] };
}

/** Yields one batch from each of `count` producers that wrote two days ago. */
export function* formerProducers(count: number): Generator<BatchInput> {
  const records = [{ key: null, value, timestamp: Date.now() - 48 * hourMs }];
  for (let index = 0; index < count; index++)
    yield { records, producerId: 2 ** 48 + index, producerEpoch: 0, baseSequence: 0 };
}

/** Writes each batch to every partition. The broker must lead all of them. Throws if it rejects a batch. */
export async function writeBatches(
  leader: Connection,
  { topic, partitions = 1 }: { readonly topic: string; readonly partitions?: number },
  batches: Iterable<BatchInput>,
): Promise<void> {
  const write = async (batch: BatchInput): Promise<void> => {
    const records = Chunks.of(buildBatch(batch));
    const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }));
    const request = { acks: -1, timeoutMs, topicData: [{ name: topic, partitionData }] };
    const { responses } = await leader.send(Produce, request, { version: 9, timeoutMs });
    const failed = responses[0]?.partitionResponses.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed !== undefined) throw new Error(`cannot write to ${topic}: ${errorName(failed.errorCode)}`);
  };
  const inFlight: Promise<void>[] = [];
  for (const batch of batches) {
    if (inFlight.push(write(batch)) === maxInFlight) await Promise.all(inFlight.splice(0));
  }
  await Promise.all(inFlight);
}
