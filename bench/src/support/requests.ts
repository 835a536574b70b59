/** Builds request frames once, so that the load generator can send the same bytes repeatedly. */
import { Chunks } from '@tidelog/base';
import { buildBatch, Fetch, Produce, RequestHeader, type Api } from '@tidelog/protocol';

export interface Shape {
  /** Size of a record's value in bytes. */
  readonly recordBytes: number;
  /** Approximate size of a request in bytes. */
  readonly requestBytes: number;
}

export interface ProduceRequest {
  /** The request, including its length prefix. */
  readonly frame: Buffer;
  readonly batchBytes: number;
  readonly records: number;
}

/** Builds a Produce request with one batch for partition 0. */
export function produceRequest(topic: string, { recordBytes, requestBytes }: Shape): ProduceRequest {
  const count = Math.max(1, Math.floor((requestBytes - 150) / (recordBytes + 12)));
  const value = Buffer.alloc(recordBytes, 'abcdefghijklmnopqrstuvwxyz');
  const timestamp = Date.now();
  const batch = buildBatch({ records: Array.from({ length: count }, () => ({ key: null, value, timestamp })) });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
  const frame = frameOf(Produce, 9, Produce.request.encode({ acks: 1, timeoutMs: 30_000, topicData }, 9));
  return { frame, batchBytes: batch.length, records: count };
}

/** Builds a Fetch request for up to `maxBytes` of partition 0, starting at `offset`. */
export function fetchRequest(topic: string, { offset, maxBytes }: { offset: number; maxBytes: number }): Buffer {
  const request = {
    replicaId: -1,
    maxWaitMs: 1000,
    minBytes: 1,
    maxBytes,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: maxBytes }] }],
    forgottenTopicsData: [],
    rackId: '',
  };
  return frameOf(Fetch, 12, Fetch.request.encode(request, 12));
}

function frameOf(api: Api, apiVersion: number, body: Chunks): Buffer {
  const header = RequestHeader.encode(
    { requestApiKey: api.key, requestApiVersion: apiVersion, correlationId: 1, clientId: 'bench' },
    api.requestHeaderVersion(apiVersion),
  );
  const bytes = Chunks.join([header, body]).toBuffer();
  const length = Buffer.alloc(4);
  length.writeInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}
