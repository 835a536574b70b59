import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld } from '@tidelog/core';
import { startFauxqs, type FauxqsServer } from 'fauxqs';
import { afterAll, beforeAll, describe, onTestFinished, vi } from 'vitest';
import { testBucketContract } from '../testing/bucket-contract.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { DeadlineBucket } from './deadline-bucket.ts';
import { FileBucket } from './file-bucket.ts';
import { S3Bucket } from './s3-bucket.ts';

const world = createNodeWorld();

describe('a bucket in memory, with deadlines', () => {
  testBucketContract(async () => new DeadlineBucket(new MemoryBucket({ pageSize: 3 }), world));
});

describe('a file: bucket', () => {
  testBucketContract(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-bucket-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    return new FileBucket(world, directory, { pageSize: 3 });
  });
});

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
