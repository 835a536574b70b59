/** Changes an index while its file is being read or written. */
import { crc32c, silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Semaphore } from '../shared/semaphore.ts';
import { TestWorld } from '../testing/test-world.ts';
import { FileHandles } from './file-handles.ts';
import { FileQueue } from './file-queue.ts';
import { IndexCache } from './index-cache.ts';
import { IndexFile } from './index-file.ts';
import { PendingReads } from './pending-reads.ts';
import { TransactionIndexFile } from './transaction-index-file.ts';

const path = '/index';

function setUp() {
  const world = new TestWorld();
  const files = new FileQueue({
    name: 't-0',
    path: '/',
    directory: { openFiles: new Semaphore(1), reads: new PendingReads(), onDiskError: () => expect.unreachable() },
    context: { world, logger: silentLogger, handles: new FileHandles(world.disk, 1) },
  });
  const index = new IndexFile('offset', {
    files,
    cache: new IndexCache(1000),
    path: () => path,
    onCorrupt: (problem) => expect.unreachable(problem),
  });
  index.append(1, 10);
  index.append(2, 20);
  return { disk: world.disk, files, index };
}

test.each([
  { change: 'an append', last: { key: 3, value: 30 } },
  { change: 'a truncation', last: { key: 1, value: 10 } },
])('$change during a write of the offset index reaches the file with the next write', async ({ change, last }) => {
  const { index } = setUp();
  const written = index.spill(path);
  if (change === 'an append') index.append(3, 30);
  else index.truncateWhere(({ key }) => key > 1, Buffer.alloc(0));
  await written;
  await index.spill(path);
  expect(await index.floor(9)).toEqual(last);
});

test('a truncation during a read of the offset index is not corruption', async () => {
  const { disk, index } = setUp();
  await index.spill(path);
  const read = index.read();
  index.truncateWhere(({ key }) => key > 1, disk.readFile(path));
  await read;
  expect(await index.floor(9)).toEqual({ key: 1, value: 10 });
});

test.each(['an abort', 'a truncation'])(
  '%s during a write of the transaction index reaches the file with the next write',
  async (change) => {
    const { disk, files } = setUp();
    const index = new TransactionIndexFile(files, false);
    index.add({ producerId: 1, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 });
    const written = index.spill(path);
    if (change === 'an abort') index.add({ producerId: 1, firstOffset: 2, lastOffset: 3, lastStableOffset: 4 });
    else index.truncate(0);
    const { checksum } = index;
    await written;
    await index.spill(path);
    const content = disk.readFile(path);
    expect([index.checksum, { size: content.length, crc: crc32c(content) }]).toEqual([checksum, checksum]);
  },
);
