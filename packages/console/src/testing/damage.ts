/** What a bad disk does to a log. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestCluster } from '@tidelog/testing';

/** Of node 1. It still knows where the partition begins and ends, and fails to search it by time. */
export function damageFirstSegment({ directory }: TestCluster, partition: string): void {
  const path = join(directory, 'node-1', partition, `${'0'.repeat(20)}.log`);
  writeFileSync(path, readFileSync(path).fill(0xff), { flag: 'r+' });
}
