/** The type of a row in the tables of durable writes, and the helpers that the tables share. */
import { Chunks } from '@tidelog/base';
import { buildBatch, Produce, type Api, type BatchInput, type RequestInputOf } from '@tidelog/protocol';
import type { Log, WriteCluster } from './write-cluster.ts';

/** `name` is unique to the test. All resources of a request share it, whatever their type. */
export type Prepare<Result> = (cluster: WriteCluster, name: string) => Result | Promise<Result>;

export interface DurableWrite {
  /** The name of a Kafka API, or the method and path of a REST request. */
  readonly api: string;
  /** Distinguishes the rows of one API. */
  readonly variant?: string;
  /** The log that must commit the write before the response. */
  readonly log: Log;
  /** Creates the state that the write needs, and returns a function that sends the request. */
  readonly prepare: Prepare<() => Promise<unknown>>;
}

interface Options {
  readonly variant?: string;
  /** The log whose leader receives the request, if it is not the written log. */
  readonly via?: Log;
  readonly version?: number;
}

export function write<A extends Api>(
  api: A,
  log: Log,
  requestOf: Prepare<RequestInputOf<A>>,
  { variant = '', via = log, version }: Options = {},
): DurableWrite {
  const prepare: DurableWrite['prepare'] = async (cluster, name) => {
    const request = await requestOf(cluster, name);
    return () => cluster.send(via, api, request, version);
  };
  return { api: api.name, variant, log, prepare };
}

export const timeoutMs = 5000;

export function batchOf(key: string, options: Partial<BatchInput> = {}): Chunks {
  return Chunks.of(
    buildBatch({ records: [{ key: Buffer.from(key), value: Buffer.from('1'), timestamp: -1 }], ...options }),
  );
}

export function produceRequest(topicId: string, batch: Partial<BatchInput> = {}): RequestInputOf<typeof Produce> {
  return {
    acks: -1,
    timeoutMs,
    topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf('job', batch) }] }],
  };
}

export async function deleteRecordsRequest(cluster: WriteCluster, name: string) {
  await cluster.call('topic', Produce, produceRequest(await cluster.createTopic(name)));
  return { topics: [{ name, partitions: [{ partitionIndex: 0, offset: 1 }] }], timeoutMs };
}
