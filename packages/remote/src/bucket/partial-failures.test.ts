import { BucketError, Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { TestWorld } from '@tidelog/log/testing';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { ReliableBucket } from './reliable-bucket.ts';

const hang = (): Promise<never> => new Promise(() => undefined);

/** Returns a bucket whose reads hang until they time out, and whose writes succeed. */
function setUp(requestTimeoutMs = 5000) {
  const world = new TestWorld();
  const store = new MemoryBucket();
  const bucket = new ReliableBucket(store, world, { requestTimeoutMs });
  store.intercept = ({ operation }) => (operation === 'get' ? hang() : undefined);
  const write = (): Promise<void> => world.run(bucket.put('tails/1/a', Chunks.of(Buffer.from('a'))));
  const read = async (key: string): Promise<void> => {
    const errors: unknown[] = [];
    bucket.get(key).catch((error: unknown) => errors.push(error));
    while (errors.length === 0) await world.advance(1000);
  };
  return { world, store, bucket, read, write };
}

test('a request that failed during an outage is not reported afterward', async () => {
  const { bucket, read, write } = setUp();
  await read('topics/a');
  await read('topics/a');
  await write();
  expect(bucket.partialFailure).toBeUndefined();
});

test('a request that began during an outage and times out afterward is not reported', async () => {
  const { bucket, read, write } = setUp();
  await read('topics/a');
  await Promise.all([read('topics/a'), write()]);
  expect(bucket.partialFailure).toBeUndefined();
});

test('a kind of request that fails while others succeed is reported for two minutes', async () => {
  const { world, store, bucket, read, write } = setUp();
  store.intercept = ({ operation, key }) => {
    if (operation === 'get') throw new BucketError('denied', key, 'no access');
  };
  await read('topics/a');
  await write();
  await read('topics/b');
  expect(bucket.partialFailure).toMatchObject({ kind: 'denied', message: 'GET topics/: no access' });
  world.time.work(120_000);
  expect(bucket.partialFailure).toBeUndefined();
});

test('a kind of request that hangs is reported, however long the request timeout is', async () => {
  const { bucket, read, write } = setUp(30_000);
  await read('topics/a');
  await write();
  await read('topics/a');
  expect(bucket.partialFailure).toMatchObject({ kind: 'timeout' });
});

test('uploads that keep missing their deadlines are reported', async () => {
  const { world, store, bucket } = setUp(30_000);
  store.intercept = ({ operation }) => (operation === 'put' ? hang() : undefined);
  for (const key of ['tails/1/a', 'tails/1/b']) {
    const upload = bucket.put(key, Chunks.empty, { deadline: world.clock.monotonic() + 1000 }).catch(String);
    await world.advance(1000);
    expect(await upload).toContain('did not complete in time');
    await world.run(bucket.list('generations/'));
  }
  expect(bucket.partialFailure).toMatchObject({ kind: 'timeout' });
});

test('a report does not expire while the next request of its kind hangs', async () => {
  const { world, bucket, read, write } = setUp(30_000);
  await read('topics/a');
  await write();
  await read('topics/a');
  bucket.get('topics/a').catch(() => undefined);
  await world.advance(150_000);
  expect(bucket.partialFailure).toMatchObject({ kind: 'timeout' });
});
