/**
 * Attacks one broker process with well-formed but malicious requests, and checks that it keeps serving a well-behaved
 * client (the canary). The requests contain:
 *
 *  - batches with invalid header fields and a valid CRC
 *  - compression bombs
 *  - file paths and terminal escape sequences, in every string field of every API
 *  - impossible partition counts
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks, crc32c, must, SeededRandom } from '@tidelog/base';
import {
  apis,
  buildBatch,
  compress,
  CreatePartitions,
  ConditionalAppend,
  CreateTopics,
  ErrorCode,
  errorName,
  jobQueueApis,
  Metadata,
  Produce,
  ProtocolError,
  type Api,
  type Codec,
} from '@tidelog/protocol';
import { sampleValue } from '@tidelog/protocol/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AttackTarget } from '../support/attacks/attack-target.ts';
import { requestFrame, type RawClient } from '../support/raw-client.ts';
import { scaled } from '../support/scale.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

let broker: AttackTarget;
const target = 'target';
let targetId = '';

beforeAll(async () => {
  broker = await AttackTarget.start();
  const client = broker.connect();
  const topic = { name: target, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  await client.request(CreateTopics, 7, { topics: [topic], timeoutMs: waitTimeoutMs });
  const metadata = await client.request(Metadata, 13, { topics: [{ name: target }], allowAutoTopicCreation: false });
  targetId = must(metadata?.topics[0]).topicId;
  client.destroy();
});

/**
 * Ten compression bombs of up to 512 MiB each arrive at once, so the broker can stay within this limit only by
 * decompressing incrementally.
 */
afterAll(() => broker?.verify({ growthMebibytes: 512 }));

async function produce(client: RawClient, batch: Buffer): Promise<number> {
  const topicData = [{ topicId: targetId, partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
  const response = await client.request(Produce, 13, {
    transactionalId: null,
    acks: -1,
    timeoutMs: waitTimeoutMs,
    topicData,
  });
  return must(response?.responses[0]?.partitionResponses[0]).errorCode;
}

/** Each batch header field with its byte offset, its width and invalid values to try. */
const fields: readonly (readonly [name: string, at: number, width: 1 | 2 | 4 | 8, values: readonly number[]])[] = [
  ['baseOffset', 0, 8, [1, -1, 2 ** 52, -(2 ** 52)]],
  ['batchLength', 8, 4, [0, -1, 48, 49, 1, 2_147_483_647, -2_147_483_648]],
  ['partitionLeaderEpoch', 12, 4, [5, 2_147_483_647]],
  ['magic', 16, 1, [0, 1, 3, 127, -1]],
  ['attributes', 21, 2, [5, 6, 7, 0x20, 0x30, 0x40, 0x10, 1, 2, 3, 4, -1, 0x7fff]],
  ['lastOffsetDelta', 23, 4, [0, 1, 4, -1, 2_147_483_647]],
  ['baseTimestamp', 27, 8, [-1, -2, 2 ** 52, -(2 ** 52)]],
  ['maxTimestamp', 35, 8, [-1, 0, 2 ** 52, -(2 ** 52)]],
  ['producerId', 43, 8, [0, 7, -2, 2 ** 52]],
  ['producerEpoch', 51, 2, [0, 5, -2, 32_767]],
  ['baseSequence', 53, 4, [0, 5, -2, 2_147_483_647]],
  ['recordCount', 57, 4, [0, 1, 2, 4, -1, 2_147_483_647]],
];

/** The acceptable errors for an invalid batch. Any other, especially UNKNOWN_SERVER_ERROR, is a bug. */
const acceptableErrors: readonly number[] = [
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.MESSAGE_TOO_LARGE,
];
/** Fields that the broker overwrites, or whose altered values may still form a valid batch. */
const harmless = /^(baseOffset|partitionLeaderEpoch|(base|max)Timestamp|producerId|producerEpoch|baseSequence)=/;

test('rejects batches with a valid CRC but invalid header fields', async () => {
  const records = ['a', 'b', 'c'].map((text) => ({ key: null, value: Buffer.from(text), timestamp: Date.now() }));
  const client = broker.connect();
  const accepted: string[] = [];
  for (const [name, at, width, values] of fields) {
    for (const value of values) {
      const batch = buildBatch({ records });
      if (width === 8) batch.writeBigInt64BE(BigInt(value), at);
      else batch.writeIntBE(value, at, width);
      batch.writeUInt32BE(crc32c(batch.subarray(21)), 17);
      const error = await produce(client, batch);
      if (error === ErrorCode.NONE) accepted.push(`${name}=${value}`);
      else expect(acceptableErrors.map(errorName), `${name}=${value}`).toContain(errorName(error));
    }
  }
  expect(accepted.filter((mutation) => !harmless.test(mutation))).toEqual([]);
  client.destroy();
});

const mebibyte = 1024 * 1024;
/**
 * The uncompressed size for each codec, chosen so that the compressed batch still fits within the message size limit.
 */
const bombs: readonly (readonly [Codec, number])[] = [
  ['gzip', 256 * mebibyte],
  ['zstd', 512 * mebibyte],
  ['lz4', 192 * mebibyte],
  ['snappy', 16 * mebibyte],
];

test.each(scaled(bombs.slice(1, 2), bombs))('rejects ten concurrent %s compression bombs', async (codec, size) => {
  const compressed = compress(codec, Buffer.alloc(size));
  const batch = Buffer.concat([
    buildBatch({ records: [{ key: null, value: null, timestamp: 1 }] }).subarray(0, 61),
    compressed,
  ]);
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeInt16BE(['none', 'gzip', 'snappy', 'lz4', 'zstd'].indexOf(codec), 21);
  batch.writeUInt32BE(crc32c(batch.subarray(21)), 17);
  const clients = Array.from({ length: 10 }, () => broker.connect());
  const responses = await Promise.all(clients.map((client) => produce(client, batch)));
  for (const response of responses) expect(acceptableErrors.map(errorName)).toContain(errorName(response));
  for (const client of clients) client.destroy();
});

test('rejects snappy, lz4 and zstd frames that declare huge uncompressed sizes', async () => {
  const claims: readonly (readonly [number, Buffer])[] = [
    [2, Buffer.from('ffffffff0f00', 'hex')],
    [2, Buffer.concat([Buffer.from('82534e4150505900', 'hex'), Buffer.from('00000001000000017fffffff', 'hex')])],
    [3, Buffer.from('04224d186c40ffffffffffff0f00', 'hex')],
    [4, Buffer.from('28b52ffdc0f0ffffffffffff0f00', 'hex')],
  ];
  const client = broker.connect();
  for (const [codec, payload] of claims) {
    const batch = Buffer.concat([
      buildBatch({ records: [{ key: null, value: null, timestamp: 1 }] }).subarray(0, 61),
      payload,
    ]);
    batch.writeInt32BE(batch.length - 12, 8);
    batch.writeInt16BE(codec, 21);
    batch.writeUInt32BE(crc32c(batch.subarray(21)), 17);
    expect(acceptableErrors.map(errorName)).toContain(errorName(await produce(client, batch)));
  }
  client.destroy();
});

const names: readonly string[] = [
  '.',
  '..',
  '../escape',
  'a/../../b',
  '/etc/passwd',
  'nul\0byte',
  'x'.repeat(250),
  'größe',
  '\u{1f980}',
  'line\nbreak {"level":30}',
  '\u001b[2J\u001b]0;pwned\u0007',
  'back\\slash',
  '',
  '__proto__',
  'constructor',
];

test('survives paths, escape sequences and invalid names in every string field of every API', async () => {
  // Skip the APIs that would legitimately remove the broker from the cluster.
  const left = new Set(['UnregisterBroker', 'RemoveRaftVoter', 'UpdateFeatures']);
  let sent = 0;
  for (const api of [...apis, ...jobQueueApis, ConditionalAppend].filter((candidate) => !left.has(candidate.name))) {
    for (let version = scaled(api.versions.max, api.versions.min); version <= api.versions.max; version++) {
      for (const [i, name] of names.entries()) {
        const value = named(sampleValue(api.request, version, i), name);
        const bytes = encoded(api, version, value as Record<string, unknown>);
        if (bytes === undefined) continue;
        const client = broker.connect();
        client.send(bytes);
        await Promise.race([client.whenClosed(), client.nextFrame(), sleep(api.name.includes('Fetch') ? 5 : 50)]);
        client.destroy();
        sent++;
      }
    }
  }
  console.log(`sent ${sent} requests with malicious names`);
  expect(sent).toBeGreaterThan(scaled(600, 3000));
});

function encoded(api: Api, version: number, value: Record<string, unknown>): Buffer | undefined {
  try {
    return requestFrame(api, version, value);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Returns a copy of `value` with every string replaced by `name`. UUIDs and byte fields are kept. */
function named(value: unknown, name: string): unknown {
  if (typeof value === 'string') return /^[\w-]{22}$/.test(value) ? value : name;
  if (Array.isArray(value)) return (value.length > 0 ? value : []).map((element) => named(element, name));
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value) || value instanceof Chunks) return value;
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, named(field, name)]));
}

test('rejects path-like topic names and accepts a valid name of maximum length', async () => {
  const client = broker.connect();
  const spec = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  const long = 'y'.repeat(249);
  const all = [
    ...names.filter((name) => name !== '__proto__' && name !== 'constructor'),
    long,
    '__proto__',
    'constructor',
  ];
  const response = await client.request(CreateTopics, 7, {
    topics: all.map((name) => ({ ...spec, name })),
    timeoutMs: waitTimeoutMs,
  });
  const errors = new Map(response?.topics.map(({ name, errorCode }) => [name, errorName(errorCode)]));
  for (const name of all.slice(0, -3)) expect(errors.get(name), JSON.stringify(name)).toBe('INVALID_TOPIC_EXCEPTION');
  expect([errors.get(long), errors.get('constructor')]).toEqual(['NONE', 'NONE']);
  client.destroy();
});

test('rejects partition counts that are huge, zero or negative', async () => {
  const client = broker.connect();
  const random = new SeededRandom(1);
  for (const numPartitions of [1_000_000, 2_147_483_647, 0, -2]) {
    const topic = {
      name: `many${random.below(1e9)}`,
      numPartitions,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    };
    const response = await client.request(CreateTopics, 7, { topics: [topic], timeoutMs: waitTimeoutMs });
    expect(response?.topics[0]?.errorCode).toBeGreaterThan(0);
  }
  for (const count of [1_000_000, 2_147_483_647, 0, -1]) {
    const topics = [{ name: target, count, assignments: null }];
    const response = await client.request(CreatePartitions, 3, {
      topics,
      timeoutMs: waitTimeoutMs,
      validateOnly: false,
    });
    expect(response?.results[0]?.errorCode).toBeGreaterThan(0);
  }
  client.destroy();
});
