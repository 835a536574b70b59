import { MemoryDisk, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { formatStorage, openStorage, readIdentity } from './storage.ts';

const random = new SeededRandom(1);

test('each directory gets a unique ID that persists across restarts', () => {
  const disk = new MemoryDisk();
  const options = { disk, random, logDirs: ['/a', '/b'], nodeId: 3 };
  const first = formatStorage({ ...options, clusterId: 'cluster' }).identities;
  expect(new Set(first.map(({ directoryId }) => directoryId)).size).toBe(2);
  expect(formatStorage(options).identities).toEqual(first);
  expect(openStorage(options).identities).toEqual(first);
});

test('a directory of another cluster or node is rejected and not modified', () => {
  const disk = new MemoryDisk();
  const options = { disk, random, logDirs: ['/a'], nodeId: 3 };
  formatStorage({ ...options, clusterId: 'ours' });
  expect(() => formatStorage({ ...options, clusterId: 'theirs' })).toThrow(
    'belongs to cluster ours, but the expected cluster ID is theirs',
  );
  expect(() => formatStorage({ ...options, nodeId: 4 })).toThrow('each node needs its own log.dirs');
  expect(readIdentity(disk, '/a')?.clusterId).toBe('ours');
});

test('openStorage rejects an unformatted directory instead of formatting it', () => {
  const disk = new MemoryDisk();
  expect(() => openStorage({ disk, random, logDirs: ['/a'], nodeId: 3 })).toThrow('is not formatted');
});

test('no directory is formatted if another one fails validation', () => {
  const disk = new MemoryDisk();
  formatStorage({ disk, random, logDirs: ['/old'], nodeId: 3 });
  const options = { disk, random, logDirs: ['/new', '/old'], nodeId: 3 };
  expect(() => formatStorage({ ...options, nodeId: 4 })).toThrow('/old belongs to node 3');
  expect(() => formatStorage({ ...options, clusterId: 'theirs' })).toThrow('/old belongs to cluster');
  expect(formatStorage(options).identities).toHaveLength(2);
});

test('two directories with the same directory.id are rejected', () => {
  const disk = new MemoryDisk();
  formatStorage({ disk, random, logDirs: ['/a'], nodeId: 3 });
  disk.makeDirectory('/copy');
  disk.replaceFile('/copy/meta.properties', disk.readFile('/a/meta.properties'));
  const options = { disk, random, logDirs: ['/a', '/copy'], nodeId: 3 };
  expect(() => formatStorage(options)).toThrow('/a and /copy have the same directory.id');
  expect(() => openStorage(options)).toThrow('/a and /copy have the same directory.id');
});
