import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeWorld } from '@tidelog/core';
import { describe, onTestFinished } from 'vitest';
import { testBucketContract } from '../testing/bucket-contract.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { ReliableBucket } from './reliable-bucket.ts';
import { FileBucket } from './file-bucket.ts';

const world = createNodeWorld();

describe('a bucket in memory, with deadlines', () => {
  testBucketContract(async () => new ReliableBucket(new MemoryBucket({ pageSize: 3 }), world));
});

describe('a file: bucket', () => {
  testBucketContract(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-bucket-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    return new FileBucket(world, directory, { pageSize: 3 });
  });
});
