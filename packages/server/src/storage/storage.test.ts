import { MemoryDisk, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { formatStorage, isUnformatted, openStorage, readIdentity, StorageError } from './storage.ts';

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

test('an unreadable directory is reported, and never counts as empty', () => {
  const disk = new MemoryDisk();
  const options = { disk, random, logDirs: ['/a', '/b'], nodeId: 3 };
  expect(isUnformatted(options)).toBe(true);
  formatStorage({ ...options, logDirs: ['/a'] });
  expect(isUnformatted(options)).toBe(false);
  disk.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
  expect(isUnformatted(options)).toBe(false);
  expect(formatStorage(options)).toMatchObject({ identities: [{ path: '/b' }], failed: [{ path: '/a' }] });
});

test.each([
  ['version=1', 'version=2'],
  ['node.id=3', 'node.id=4'],
  ['node.id', 'other'],
  ['cluster.id', 'other'],
  ['directory.id', 'other'],
])('a directory whose %s has become %s is not opened', (from, to) => {
  const disk = new MemoryDisk();
  const options = { disk, random, logDirs: ['/a'], nodeId: 3 };
  formatStorage(options);
  const text = disk.readFile('/a/meta.properties').toString().replaceAll(' ', '');
  disk.replaceFile('/a/meta.properties', Buffer.from(text.replace(from, to)));
  expect(() => openStorage(options)).toThrow(StorageError);
});
