import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
  mkdirSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cacheDirectories, CacheFile } from './node-cache-file.ts';

const source = Buffer.from('source 1');
const code = Buffer.from('compiled code');
let directory: string;
let path: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'tidelog-cache-file-'));
  path = join(directory, 'new/script.cache');
  new CacheFile([path], source).write(() => code);
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

test('returns the code only for the source that it was written for', () => {
  expect(new CacheFile([path], source).read()).toEqual(code);
  expect(new CacheFile([path], Buffer.from('source 2')).read()).toBeUndefined();
});

test.each<[string, () => unknown]>([
  ['is empty', () => truncateSync(path, 0)],
  ['is truncated', () => truncateSync(path, 10)],
  ['is corrupt', () => writeFileSync(path, readFileSync(path).fill(0, 8, 9))],
  ['is writable by the group', () => chmodSync(path, 0o620)],
  ['is writable by everyone', () => chmodSync(path, 0o602)],
  ['belongs to another user', () => vi.spyOn(process, 'getuid').mockReturnValueOnce(54321)],
  [
    'is a symbolic link',
    () => {
      renameSync(path, `${path}.target`);
      symlinkSync(`${path}.target`, path);
    },
  ],
  [
    'is a FIFO',
    () => {
      rmSync(path);
      execFileSync('mkfifo', [path]);
    },
  ],
])('ignores and replaces a file that %s', (_, change) => {
  change();
  const cache = new CacheFile([path], source);
  expect(cache.read()).toBeUndefined();
  cache.write(() => code);
  expect(cache.read()).toEqual(code);
});

test('falls back to the next location, and leaves no temporary file', () => {
  const blocked = join(directory, 'blocked');
  mkdirSync(blocked);
  const cache = new CacheFile([blocked, join(directory, 'fallback')], source);
  cache.write(() => code);
  expect(cache.read()).toEqual(code);
  expect(readdirSync(directory).toSorted()).toEqual(['blocked', 'fallback', 'new']);
});

test('does not serialize the code if no location is writable', () => {
  const serialize = vi.fn<() => Buffer>(() => code);
  new CacheFile([join(path, 'below-a-file')], source).write(serialize);
  expect(serialize).not.toHaveBeenCalled();
});

test('skips a location below /proc, where no directory can be created', () => {
  const cache = new CacheFile(['/proc/none/script.cache', join(directory, 'fallback')], source);
  cache.write(() => code);
  expect(cache.read()).toEqual(code);
});

test('does not use a temporary directory that another user has created', () => {
  const temporary = join(directory, 'tidelog-cache-54321');
  vi.stubEnv('TMPDIR', directory);
  vi.spyOn(process, 'getuid').mockReturnValue(54321);
  expect(cacheDirectories({})).toContain(temporary);
  symlinkSync(directory, temporary);
  expect(cacheDirectories({})).not.toContain(temporary);
});

test('the environment selects or disables the cache directory', () => {
  expect(cacheDirectories({ XDG_CACHE_HOME: '/var/cache' })[0]).toBe('/var/cache/tidelog');
  expect(cacheDirectories({ XDG_CACHE_HOME: '/var/cache', NODE_COMPILE_CACHE: '/compiled' })[0]).toBe('/compiled');
  expect(cacheDirectories({ NODE_DISABLE_COMPILE_CACHE: '1' })).toEqual([]);
});
