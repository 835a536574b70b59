/**
 * Attacks one broker process with malicious clients, and checks that it keeps serving a well-behaved client (the
 * canary).
 *
 * The malicious clients send garbage bytes, truncated requests, requests that never complete and requests with a wrong
 * length prefix. Some send valid requests but never read the responses.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks, SeededRandom } from '@tidelog/base';
import { apis, ApiVersions, buildBatch, Fetch, Metadata, Produce } from '@tidelog/protocol';
import { sampleValue } from '@tidelog/protocol/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AttackTarget } from '../support/attacks/attack-target.ts';
import { framed, requestFrame, type RawClient } from '../support/raw-client.ts';
import { pollOptions } from '../support/timeouts.ts';

let broker: AttackTarget;
/**
 * The limit on the broker's peak memory growth. It allows for unread responses (256 MiB plus one batch per client), for
 * cached parts of the 96 MiB produced, and for uncollected garbage. A broker that buffered a full response for every
 * stalled client would need 2,200 MiB and exceed the limit.
 */
const growthMaxMebibytes = 1024;
const random = new SeededRandom(20_261_121);

beforeAll(async () => {
  broker = await AttackTarget.start();
});

afterAll(() => broker?.verify({ growthMebibytes: growthMaxMebibytes }));

/** Sends the bytes on a new connection and expects the broker to close it without a response. */
async function closes(bytes: Buffer): Promise<void> {
  const client = broker.connect();
  client.send(bytes);
  await client.whenClosed();
  expect(client.frames).toEqual([]);
}

async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const queue = [...items];
  await Promise.all(
    Array.from({ length: 32 }, async () => {
      for (let item = queue.pop(); item !== undefined; item = queue.pop()) await work(item);
    }),
  );
}

test('closes the connection on other protocols and invalid frame lengths', async () => {
  const lengths = [-1, 0, 7, -2_147_483_648, 2_147_483_647, 104_857_601].map((length) => {
    const bytes = Buffer.alloc(64, 1);
    bytes.writeInt32BE(length);
    return bytes;
  });
  const greetings = ['GET / HTTP/1.1\r\nHost: x\r\n\r\n', 'POST /x HTTP/1.1\r\n\r\n', 'SSH-2.0-x\r\n'].map((g) =>
    Buffer.from(g),
  );
  const tls = Buffer.from('1603010200010001fc0303', 'hex');
  for (const bytes of [...lengths, ...greetings, tls]) await closes(bytes);
});

test('survives random bytes', async () => {
  const pieces = Array.from({ length: 500 }, () => random.bytes(1 + random.below(4096)));
  await inParallel(pieces, async (bytes) => {
    const client = broker.connect();
    client.send(bytes);
    await Promise.race([client.whenClosed(), sleep(20)]);
    client.destroy();
  });
});

test('survives requests truncated at every length, by a disconnect or a short frame', async () => {
  const partitionData = [
    { index: 0, records: Chunks.of(buildBatch({ records: [{ key: null, value: Buffer.from('x'), timestamp: 1 }] })) },
  ];
  const topicData = [{ name: 'cut', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitionData }];
  const whole = [
    requestFrame(ApiVersions, 4, { clientSoftwareName: 'x', clientSoftwareVersion: '1' }),
    requestFrame(Metadata, 13, { topics: [{ name: 'cut' }], allowAutoTopicCreation: false }),
    requestFrame(Produce, 12, { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }),
  ];
  const cuts = whole.flatMap((bytes) => Array.from({ length: bytes.length }, (_, length) => bytes.subarray(0, length)));
  await inParallel(cuts, async (bytes) => {
    const client = broker.connect();
    client.send(bytes);
    client.socket.end();
    await client.whenClosed();
    expect(client.frames).toEqual([]);
  });
  await inParallel(
    cuts.filter(({ length }) => length > 4),
    async (bytes) => {
      const client = broker.connect();
      client.send(framed(bytes.subarray(4)));
      await Promise.race([client.whenClosed(), client.nextFrame()]);
      client.destroy();
    },
  );
});

test('rejects unknown API keys and versions', async () => {
  const header = (key: number, version: number): Buffer => {
    const bytes = Buffer.alloc(200);
    bytes.writeInt16BE(key, 0);
    bytes.writeInt16BE(version, 2);
    bytes.writeInt16BE(-1, 8);
    return framed(bytes);
  };
  const keys = [-1, -32_768, 32_767, 999, 93, 4, 5, 6, 7];
  await inParallel(keys, (key) => closes(header(key, 0)));
  const versions = apis
    .filter((api) => api !== ApiVersions)
    .flatMap((api) => [-1, 32_767, api.versions.max + 1].map((v) => header(api.key, v)));
  await inParallel(versions, closes);
  const client = broker.connect();
  client.send(header(ApiVersions.key, 99));
  const response = await client.nextFrame();
  expect(response?.readInt16BE(4)).toBe(35);
});

test('survives huge array lengths in every API and version', async () => {
  const risky = new Set([
    'UnregisterBroker',
    'UnregisterController',
    'RemoveRaftVoter',
    'UpdateFeatures',
    'AlterConfigs',
    'IncrementalAlterConfigs',
  ]);
  const frames: Buffer[] = [];
  for (const api of apis.filter(({ name }) => !risky.has(name))) {
    for (let version = api.versions.min; version <= api.versions.max; version++) {
      const value = sampleValue(api.request, version, 1);
      frames.push(...withHugeCounts(requestFrame(api, version, value), api.flexibleSince, version));
    }
  }
  console.log(`sending ${frames.length} requests with huge array lengths`);
  await inParallel(frames, async (bytes) => {
    const client = broker.connect();
    client.send(bytes);
    await Promise.race([client.whenClosed(), client.nextFrame(), sleep(30)]);
    client.destroy();
  });
});

/** Returns copies of the frame with 2^31-1, as an int32 or a varint, written at about 16 random positions. */
function withHugeCounts(frame: Buffer, flexibleSince: number | undefined, version: number): Buffer[] {
  const flexible = flexibleSince !== undefined && version >= flexibleSince;
  const count = Buffer.from(flexible ? 'ffffffff07' : '7fffffff', 'hex');
  const start = 4 + 8 + 5;
  const positions = Array.from({ length: Math.max(0, frame.length - start - count.length) }, (_, i) => start + i);
  return positions
    .filter(() => positions.length < 16 || random.below(positions.length) < 16)
    .map((at) => Buffer.concat([frame.subarray(0, at), count, frame.subarray(at + count.length)]));
}

test('tolerates 1,000 connections that never finish a request, some sending single bytes', async () => {
  const request = requestFrame(Metadata, 13, { topics: null, allowAutoTopicCreation: false });
  const clients: RawClient[] = [];
  for (let i = 0; i < 1000; i++) {
    const client = broker.connect();
    client.send(request.subarray(0, i % 8));
    clients.push(client);
  }
  for (let second = 0; second < 5; second++) {
    for (const [i, client] of clients.slice(0, 200).entries()) {
      const at = (i % 8) + second;
      client.send(request.subarray(at, at + 1));
    }
    await sleep(1000);
  }
  expect(clients.filter(({ closed }) => closed).length).toBe(0);
  for (const client of clients) client.destroy();
});

test('responds to 10,000 pipelined requests from a client that delays reading', async () => {
  const client = broker.connect();
  await client.opened();
  client.socket.pause();
  const request = requestFrame(ApiVersions, 3, { clientSoftwareName: 'x', clientSoftwareVersion: '1' });
  client.send(Buffer.concat(Array.from({ length: 10_000 }, () => request)));
  await sleep(1000);
  client.socket.resume();
  await expect.poll(() => client.frames.length, pollOptions).toBe(10_000);
  client.destroy();
});

test('survives 2 GiB fetch requests from clients that do not read the responses', async () => {
  const topic = await bigTopic(96);
  const clients = Array.from({ length: 40 }, (_, index) => broker.connect({ keep: index === 0 }));
  for (const client of clients) {
    await client.opened();
    client.socket.pause();
    for (let i = 0; i < 10; i++) client.send(hugeFetch(topic));
  }
  await sleep(3000);
  const [reader] = clients;
  reader?.socket.resume();
  // The size of each response depends on the response memory that the other clients have left.
  await expect.poll(() => reader?.frames.length, pollOptions).toBe(10);
  for (const client of clients) client.destroy();
});

function hugeFetch(topicId: string): Buffer {
  const max = 2_147_483_647;
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: max }];
  return requestFrame(Fetch, 16, {
    maxWaitMs: 100,
    minBytes: max,
    maxBytes: max,
    sessionEpoch: -1,
    topics: [{ topicId, partitions }],
    forgottenTopicsData: [],
  });
}

/** Creates a topic, fills it with about the given number of MiB, and returns its topic ID. */
async function bigTopic(mebibytes: number): Promise<string> {
  const client = broker.connect();
  for (;;) {
    const metadata = await client.request(Metadata, 13, { topics: [{ name: 'big' }], allowAutoTopicCreation: true });
    const found = metadata?.topics[0];
    if (found?.errorCode !== 0 || found.partitions[0]?.leaderId !== 1) {
      await sleep(50);
      continue;
    }
    const { topicId } = found;
    const value = random.bytes(900_000);
    const batch = buildBatch({ records: [{ key: null, value, timestamp: Date.now() }] });
    for (let i = 0; i < mebibytes; i++) {
      const topicData = [{ topicId, partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
      const response = await client.request(Produce, 13, {
        transactionalId: null,
        acks: -1,
        timeoutMs: 60_000,
        topicData,
      });
      expect(response?.responses[0]?.partitionResponses[0]?.errorCode).toBe(0);
    }
    client.destroy();
    return topicId;
  }
}
