/** Helpers that send simple client requests to a test broker. */
import { Fetch, ListOffsets, Produce, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { NodeClock, type Chunks } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { batchOf } from './records.ts';
import type { RequestOptions, TestBroker } from './test-broker.ts';

export interface ProduceOptions extends RequestOptions {
  readonly topicId: string;
  readonly partition?: number;
  readonly acks?: number;
  readonly timeoutMs?: number;
  readonly records?: Chunks | null;
  readonly values?: readonly string[];
}

type ProduceResult = ResponseOf<typeof Produce>['responses'][number]['partitionResponses'][number];

export async function produce(broker: TestBroker, options: ProduceOptions): Promise<ProduceResult> {
  const { topicId, partition = 0, acks = -1, timeoutMs = 5000, values = ['x'] } = options;
  const records = options.records === undefined ? batchOf(values) : options.records;
  const topicData = [{ topicId, partitionData: [{ index: partition, records }] }];
  const response = await broker.request(Produce, { acks, timeoutMs, topicData }, options);
  const result = response.responses[0]?.partitionResponses[0];
  if (result === undefined) throw new Error('the Produce response has no partition');
  return result;
}

export interface FetchOptions extends RequestOptions, Partial<FetchFields> {
  readonly topicId: string;
  readonly partition?: number;
  readonly offset: number;
  readonly position?: Partial<RequestInputOf<typeof Fetch>['topics'][number]['partitions'][number]>;
}

type FetchFields = Pick<
  RequestInputOf<typeof Fetch>,
  'maxWaitMs' | 'minBytes' | 'maxBytes' | 'isolationLevel' | 'sessionId' | 'sessionEpoch' | 'rackId' | 'replicaState'
>;
type FetchResult = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

export async function fetch(broker: TestBroker, options: FetchOptions): Promise<FetchResult> {
  const { topicId, partition = 0, offset, position, version, clientId, closed, ...fields } = options;
  const requested = { partition, fetchOffset: offset, partitionMaxBytes: 1_048_576, ...position };
  const request = {
    maxWaitMs: 0,
    minBytes: 1,
    ...fields,
    topics: [{ topicId, partitions: [requested] }],
    forgottenTopicsData: [],
  };
  const response = await broker.request(Fetch, request, {
    ...(version !== undefined && { version }),
    ...(clientId !== undefined && { clientId }),
    ...(closed !== undefined && { closed }),
  });
  const result = response.responses[0]?.partitions[0];
  if (result === undefined) throw new Error(`the Fetch response has no partition (error code ${response.errorCode})`);
  return result;
}

export async function listOffset(broker: TestBroker, topic: string, timestamp: number): Promise<number> {
  const partitions = [{ partitionIndex: 0, timestamp }];
  const response = await broker.request(ListOffsets, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name: topic, partitions }],
  });
  return response.topics[0]?.partitions[0]?.offset ?? -99;
}

const clock = new NodeClock();

export { pause };

/** Polls until the condition holds. The default timeout is generous to allow for a heavily loaded machine. */
export async function until(holds: () => boolean, what: string, timeoutMs = 50_000): Promise<void> {
  const start = clock.monotonic();
  while (!holds()) {
    if (clock.monotonic() - start > timeoutMs) throw new Error(`timed out waiting for ${what}`);
    await pause(2);
  }
}
