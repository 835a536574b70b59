/** Tests that malformed and malicious input causes only a ProtocolError, with bounded time and memory. */
import { Chunks, must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { ApiVersions, CreateTopics, Fetch, Metadata, ProtocolError, RequestHeader, type Message } from './index.ts';
import { allMessages, sampleValue, versionsOf } from './testing/sample-value.ts';

/** Returns the ProtocolError from decoding, or undefined on success. Any other error fails the test. */
function rejection(message: Message, bytes: Chunks, version: number): ProtocolError | undefined {
  try {
    message.decode(bytes, version);
    return undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
}

test('a message truncated at any position is rejected', () => {
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      // Test older versions more sparsely, since they mostly reuse the same fields.
      const step = version === message.versions.max ? 1 : 7;
      const whole = message.encode(sampleValue(message, version, 5), version).toBuffer();
      for (let length = 0; length < Math.min(whole.length, 400); length += step) {
        if (rejection(message, Chunks.of(whole.subarray(0, length)), version) !== undefined) continue;
        expect.fail(`${message.name} v${version} was decoded from ${length} of ${whole.length} bytes`);
      }
    }
  }
});

test('a mutated message either decodes or throws a ProtocolError', () => {
  const random = new SeededRandom(2026);
  let rejected = 0;
  let tried = 0;
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      const whole = Buffer.from(message.encode(sampleValue(message, version, 6), version).toBuffer());
      for (let i = 0; i < 20 && whole.length > 0; i++) {
        const bytes = Buffer.from(whole);
        for (let n = 1 + random.below(3); n > 0; n--) bytes[random.below(bytes.length)] = random.below(256);
        const cut = random.below(bytes.length);
        if (rejection(message, Chunks.of(bytes.subarray(0, cut), bytes.subarray(cut)), version) !== undefined)
          rejected++;
        tried++;
      }
    }
  }
  expect(tried).toBeGreaterThan(10_000);
  expect(rejected).toBeGreaterThan(tried / 10);
});

test('random bytes either decode or throw a ProtocolError', () => {
  const random = new SeededRandom(4711);
  for (const message of allMessages()) {
    for (let i = 0; i < 20; i++) rejection(message, Chunks.of(random.bytes(random.below(200))), message.versions.max);
  }
});

const billions = Buffer.from('ffffffff0f', 'hex');

test.each<[string, Message, number, Buffer]>([
  ['a compact array length in the billions', Metadata.request, 12, billions],
  ['an array length in the billions', Metadata.request, 4, Buffer.from('7fffffff', 'hex')],
  ['an array length below -1', Metadata.request, 4, Buffer.from('fffffffe', 'hex')],
  ['a string length below -1', ApiVersions.response, 0, Buffer.from('fffe', 'hex')],
  ['a varint of six bytes', Metadata.request, 12, Buffer.from('ffffffffff01', 'hex')],
  ['a varint of 33 bits', Metadata.request, 12, Buffer.from('ffffffff1f', 'hex')],
  ['null for a non-nullable string', ApiVersions.request, 3, Buffer.from('000200', 'hex')],
  [
    'a string longer than 32,767 bytes',
    ApiVersions.request,
    3,
    Buffer.concat([Buffer.from('818002', 'hex'), Buffer.alloc(40_000)]),
  ],
  ['65 tagged fields', ApiVersions.request, 3, Buffer.concat([Buffer.from('010141', 'hex'), Buffer.alloc(200)])],
  ['a tagged field size beyond the end of the message', ApiVersions.request, 3, Buffer.from('010101637f', 'hex')],
])('decode rejects %s', (_, message, version, bytes) => {
  expect(rejection(message, Chunks.of(bytes), version)).toBeInstanceOf(ProtocolError);
});

test('a known tagged field whose content differs from its declared size is rejected', () => {
  const good = Buffer.from(
    '00000001 00000002 7fffffff 00 00000000 ffffffff 01 01 01 01 01 0d 00000003 0000000000000004 00'.replaceAll(
      ' ',
      '',
    ),
    'hex',
  );
  expect(rejection(Fetch.request, Chunks.of(good), 15)).toBeUndefined();
  const bad = Buffer.concat([good, Buffer.alloc(4)]);
  bad[good.length - 14] = 0x0e;
  expect(rejection(Fetch.request, Chunks.of(bad), 15)?.detail).toMatch(/tagged field ends/);
});

test('unknown tagged fields are skipped', () => {
  const bytes = Buffer.from('02 78 02 31 02 07 03 aabbcc 8001 00'.replaceAll(' ', ''), 'hex');
  expect(ApiVersions.request.decode(Chunks.of(bytes), 3)).toMatchObject({
    clientSoftwareName: 'x',
    clientSoftwareVersion: '1',
  });
});

test('a request with a million empty structs exceeds the memory budget', () => {
  const count = 1_000_000;
  const length = Buffer.from([...varint(count + 1)]);
  const empty = Buffer.from('01 00000000 0000 01 01 00'.replaceAll(' ', ''), 'hex');
  const bytes = Buffer.concat([
    length,
    Buffer.alloc(count * empty.length, empty),
    Buffer.from('0000000000 00'.replaceAll(' ', ''), 'hex'),
  ]);
  const before = process.memoryUsage().heapUsed;
  expect(rejection(CreateTopics.request, Chunks.of(bytes), 7)?.detail).toMatch(/memory budget/);
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(bytes.length);
});

test('a valid Fetch request for 100,000 partitions fits the memory budget', () => {
  const partitions = Array.from({ length: 100_000 }, (_, partition) => ({
    partition,
    fetchOffset: 2 ** 40,
    logStartOffset: 2 ** 39,
    partitionMaxBytes: 1_048_576,
  }));
  const bytes = Fetch.request.encode({ maxWaitMs: 500, minBytes: 1, topics: [{ topic: 't', partitions }] }, 12);
  expect(Fetch.request.decode(bytes, 12).topics[0]?.partitions).toHaveLength(100_000);
});

test('a valid Metadata response with 30,000 partitions fits the memory budget', () => {
  const nodes = [1, 2, 3];
  const partitions = Array.from({ length: 30_000 }, (_, partitionIndex) => ({
    errorCode: 0,
    partitionIndex,
    leaderId: 1,
    leaderEpoch: 1,
    replicaNodes: nodes,
    isrNodes: nodes,
    offlineReplicas: [],
  }));
  const topics = [{ errorCode: 0, name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions }];
  const bytes = Metadata.response.encode({ brokers: [], controllerId: 1, topics }, 12);
  expect(bytes.byteLength).toBeGreaterThan(1_000_000);
  expect(Metadata.response.decode(bytes, 12).topics[0]?.partitions).toHaveLength(30_000);
});

test('decode enforces a memory budget set by the caller', () => {
  const bytes = Metadata.request.encode({ topics: [{ name: 'a' }, { name: 'b' }] }, 4);
  expect(() => Metadata.request.decode(bytes, 4, 0, { memoryBudget: 100 })).toThrow(ProtocolError);
  expect(Metadata.request.decode(bytes, 4, 0, { memoryBudget: 1000 }).topics).toHaveLength(2);
});

test('a request header larger than 8 KiB is rejected', () => {
  const header = { requestApiKey: 3, requestApiVersion: 12, correlationId: 1, clientId: 'c'.repeat(8000) };
  expect(RequestHeader.decode(RequestHeader.encode(header, 2), 2)).toEqual(header);
  const long = RequestHeader.encode({ ...header, clientId: 'c'.repeat(9000) }, 2);
  expect(rejection(RequestHeader, long, 2)).toBeInstanceOf(ProtocolError);
});

test('an unsupported version is rejected with UNSUPPORTED_VERSION and the supported range', () => {
  expect(rejection(Fetch.request, Chunks.empty, 3)?.detail).toBe(
    'FetchRequest version 3 is not supported: expected 4 to 18',
  );
  expect(rejection(Fetch.request, Chunks.empty, 19)?.code).toBe(35);
  expect(rejection(must(allMessages()[0]), Chunks.empty, Number.NaN)?.code).toBe(35);
});

function* varint(value: number): Iterable<number> {
  for (let rest = value; ; rest >>>= 7) {
    if (rest < 0x80) return yield rest;
    yield (rest & 0x7f) | 0x80;
  }
}
