import { expect, test } from 'vitest';
import { testDiskContract } from './disk-contract.ts';
import { SeededRandom } from '../world/random.ts';
import { MemoryDisk } from './memory-disk.ts';

testDiskContract('memory disk', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory('/root');
  return { disk, root: '/root' };
});

test('a crash keeps synced data and loses unsynced data', async () => {
  const disk = new MemoryDisk();
  disk.makeDirectory('/d');
  const file = disk.open('/d/f', 'write');
  file.write([Buffer.from('synced')], 0);
  await file.sync();
  await disk.syncDirectory('/d');
  file.write([Buffer.from('lost')], 6);
  disk.open('/d/g', 'write').syncNow();
  disk.crash(new SeededRandom(1));
  expect(disk.readFile('/d/f').toString()).toBe('synced');
  expect(disk.list('/d')).toEqual(['f']);
  expect(() => file.read(0, 1)).toThrow('OTHER');
});

test('a crash with torn writes keeps an arbitrary subset of whole sectors', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed < 40; seed++) {
    const disk = new MemoryDisk();
    disk.replaceFile('/f', Buffer.alloc(0));
    disk.open('/f', 'write').write([Buffer.alloc(1024, 1)], 0);
    disk.crash(new SeededRandom(seed), 0.5);
    const content = disk.readFile('/f');
    seen.add(`${content.length} ${content[0] ?? '-'} ${content[512] ?? '-'}`);
  }
  expect(seen).toEqual(new Set(['0 - -', '512 1 -', '1024 0 1', '1024 1 1']));
});

test('a write that survives a crash includes the earlier writes to its sector', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed < 60; seed++) {
    const disk = new MemoryDisk();
    disk.replaceFile('/f', Buffer.alloc(0));
    const file = disk.open('/f', 'write');
    file.write([Buffer.from('ab')], 0);
    file.write([Buffer.from('c')], 2);
    disk.crash(new SeededRandom(seed), 0.5);
    seen.add(disk.readFile('/f').toString());
  }
  expect(seen).toEqual(new Set(['', 'ab', 'abc']));
});

test('a buffer returned by read() is not affected by later changes to the file', () => {
  const disk = new MemoryDisk();
  const file = disk.open('/f', 'write');
  file.write([Buffer.from('abcdef')], 0);
  const read = file.read(1, 3);
  file.write([Buffer.from('gh')], 6);
  file.write([Buffer.from('X')], 2);
  disk.flipBit('/f', { position: 1, bit: 0 });
  file.truncate(1);
  expect(read.toString()).toBe('bcd');
  expect(file.read(0, 10).toString()).toBe('a');
});

test('a write to a full disk stores the bytes that fit and throws ENOSPC', () => {
  const disk = new MemoryDisk();
  disk.capacityBytes = 5;
  const file = disk.open('/f', 'write');
  expect(() => file.write([Buffer.from('1234567')], 0)).toThrow('ENOSPC');
  expect(file.read(0, 10).toString()).toBe('12345');
});

test('with syncsPerDirectory, an entry survives a crash only if every directory on its path was synced', async () => {
  const disk = new MemoryDisk({ syncsPerDirectory: true });
  for (const directory of ['/a', '/b']) disk.makeDirectory(directory);
  await disk.syncDirectory('/');
  disk.makeDirectory('/c');
  for (const path of ['/a/file', '/b/file', '/c/file']) disk.open(path, 'write').close();
  await disk.syncDirectory('/a');
  await disk.syncDirectory('/c');
  disk.crash(new SeededRandom(1));
  expect([disk.list('/'), disk.list('/a'), disk.list('/b')]).toEqual([['a', 'b'], ['file'], []]);
});

test('a durable write survives a crash once it has completed, and is torn while it is in flight', async () => {
  const disk = new MemoryDisk();
  const file = disk.open('/journal', 'durable');
  await disk.syncDirectory('/');
  await file.writeAsync([Buffer.alloc(8192, 'a')], 0);
  const overwrite = file.writeAsync([Buffer.alloc(4096, 'b')], 4096);
  disk.crash(new SeededRandom(1), 0.5);
  await expect(overwrite).rejects.toThrow('OTHER');
  const content = disk.readFile('/journal').toString();
  expect(content.slice(0, 4096)).toBe('a'.repeat(4096));
  expect(new Set(content.slice(4096))).toEqual(new Set(['a', 'b']));
});
