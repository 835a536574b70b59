/** Simulates disk corruption in tests. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestCluster } from '@tidelog/testing';

/**
 * Overwrites a partition's first segment on node 1. The broker still knows the start and end offsets, but lookups by
 * time fail.
 */
export function corruptFirstSegment({ directory }: TestCluster, partition: string): void {
  const path = join(directory, 'node-1', partition, `${'0'.repeat(20)}.log`);
  writeFileSync(path, readFileSync(path).fill(0xff), { flag: 'r+' });
}
