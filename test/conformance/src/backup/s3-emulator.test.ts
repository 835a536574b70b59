/** Runs the bucket contract against an S3 emulator in the test process. object-stores.long.ts uses real servers. */
import { S3Bucket, testBucketContract } from '@tidelog/remote/testing';
import { startFauxqs, type FauxqsServer } from 'fauxqs';
import { afterAll, beforeAll, describe, onTestFinished, vi } from 'vitest';

describe('an s3: bucket', () => {
  let server: FauxqsServer;
  let prefixes = 0;
  beforeAll(async () => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'key');
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'secret');
    server = await startFauxqs({ port: 0, logger: false });
    server.createBucket('tests');
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await server.stop();
  });

  testBucketContract(async () => {
    const location = { endpoint: `http://127.0.0.1:${server.port}`, bucket: 'tests', prefix: `run-${++prefixes}/` };
    const bucket = await S3Bucket.open({ ...location, region: 'us-east-1', pageSize: 3 });
    onTestFinished(() => bucket.close());
    return bucket;
  });
});
