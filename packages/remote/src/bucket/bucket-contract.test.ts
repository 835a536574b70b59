import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chunks, createNodeWorld, MemoryDisk } from '@tidelog/base';
import { describe, expect, onTestFinished, test } from 'vitest';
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

  test('a listing reads the sizes of several files at once', async () => {
    const disk = new MemoryDisk({ wall: () => 0 });
    disk.makeDirectory('/bucket');
    const bucket = new FileBucket({ ...world, disk }, '/bucket');
    for (const key of ['a', 'b', 'c']) await bucket.put(key, Chunks.of(Buffer.from(key)));
    const stat = disk.statAsync.bind(disk);
    let inFlight = 0;
    let maxInFlight = 0;
    disk.statAsync = (path) => {
      maxInFlight = Math.max(maxInFlight, ++inFlight);
      return stat(path).finally(() => inFlight--);
    };
    await bucket.list('');
    expect(maxInFlight).toBe(3);
  });
});
