/** Runs the bucket contract and the startup checks against real S3-compatible servers. */
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { ObjectStore } from '@tidelog/harness';
import { checkBucket, openBucket } from '@tidelog/remote';
import { S3Bucket, testBucketContract } from '@tidelog/remote/testing';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { requireTools } from '../support/requirements.ts';

const world = createNodeWorld();

for (const name of ['seaweedfs', 'rclone'] as const) {
  describe(name, requireTools(name), () => {
    let store: ObjectStore;
    let prefixes = 0;
    beforeAll(async () => void (store = await ObjectStore.start(name)));
    afterAll(() => store[Symbol.asyncDispose]());
    afterEach(() => void vi.unstubAllEnvs());

    testBucketContract(async () => {
      const { url, ...location } = store.location('');
      const bucket = await S3Bucket.open({
        ...location,
        bucket: new URL(url).host,
        prefix: `run-${++prefixes}/`,
        pageSize: 3,
      });
      onTestFinished(() => bucket.close());
      return bucket;
    });

    async function check(url: string): Promise<void> {
      const bucket = await openBucket(world, { ...store.location(''), url });
      onTestFinished(() => bucket.close());
      await checkBucket(bucket, world, silentLogger);
    }

    test('the startup check reports a missing bucket', async () => {
      await expect(check('s3://missing/prefix')).rejects.toMatchObject({ kind: 'noBucket' });
    });

    test.each(['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'])(
      'the startup check reports a wrong %s',
      async (variable) => {
        vi.stubEnv(variable, 'wrong');
        await expect(check(store.location('prefix').url)).rejects.toMatchObject({ kind: 'denied' });
      },
    );
  });
}
