import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testDiskContract } from '../testing/disk-contract.ts';
import { NodeDisk } from './node-disk.ts';
import { SeededRandom } from '../world/random.ts';

const makeRoot = (): string => mkdtempSync(join(tmpdir(), 'tidelog-disk-'));

testDiskContract('node disk', () => ({ disk: new NodeDisk(), root: makeRoot() }));

test('lock() fails while another process holds the lock and succeeds after it exits', () => {
  const path = `${makeRoot()}/.lock`;
  const script = `
    import { NodeDisk } from ${JSON.stringify(new URL('./node-disk.ts', import.meta.url).href)};
    process.stdout.write(String(new NodeDisk().lock(${JSON.stringify(path)})));`;
  const other = (): string => execFileSync(process.execPath, ['--input-type=module', '-e', script]).toString();
  expect(other()).toBe('true');
  expect(new NodeDisk().lock(path)).toBe(true);
  expect(other()).toBe('false');
});

test('a rename or removal is retried while another program has the file open', () => {
  const root = makeRoot();
  const script = `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    import { NodeDisk } from ${JSON.stringify(new URL('./node-disk.ts', import.meta.url).href)};
    for (const name of ['rename', 'renameSync', 'unlink', 'unlinkSync']) {
      const [original, codes] = [fs[name], ['EPERM', 'EBUSY']];
      fs[name] = (...args) => {
        if (codes.length === 0) return original(...args);
        const error = Object.assign(new Error('in use'), { code: codes.pop() });
        if (name.endsWith('Sync')) throw error;
        args.at(-1)(error);
      };
    }
    syncBuiltinESMExports();
    const disk = new NodeDisk();
    disk.replaceFile('a', Buffer.from('a'));
    await disk.replaceFileAsync('b', Buffer.from('b'));
    disk.remove('a');
    await disk.removeAsync('b');`;
  execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: root });
  expect(new NodeDisk().list(root)).toEqual([]);
});

test('a removed file is closed in the thread pool, because that frees its space', () => {
  const disk = new NodeDisk();
  const file = disk.open(`${makeRoot()}/file`, 'write');
  const before = process.getActiveResourcesInfo().length;
  disk.open(file.path, 'read').close();
  expect(process.getActiveResourcesInfo()).toHaveLength(before);
  disk.remove(file.path);
  file.close();
  expect(process.getActiveResourcesInfo()).toHaveLength(before + 1);
});

test('lock() writes nothing, so that it works on a full disk', () => {
  const root = makeRoot();
  const disk = new NodeDisk();
  expect(disk.lock(`${root}/.lock`)).toBe(true);
  expect(disk.list(root).map((name) => [name, disk.stat(`${root}/${name}`)?.size])).toEqual([['.lock', 0]]);
  disk.unlock(`${root}/.lock`);
});

// Reading a file cannot show whether it was synced. Instead, sync /dev/null and /proc, which Linux rejects with EINVAL.
// That error proves that the system call was made.
test('every kind of sync reaches the kernel and reports its error', async ({ skip }) => {
  skip(!existsSync('/proc/self'), 'the test reads /proc. Run it on Linux');
  const disk = new NodeDisk();
  const rejected = { name: 'DiskError', cause: { code: 'EINVAL' } };
  const file = disk.open('/dev/null', 'write');
  await expect(file.sync()).rejects.toMatchObject(rejected);
  file.close();
  await expect(disk.syncDirectory('/proc')).rejects.toMatchObject(rejected);
  const path = `${makeRoot()}/checkpoint`;
  symlinkSync('/dev/null', `${path}.tmp`);
  expect(() => disk.replaceFile(path, Buffer.from('x'))).toThrow(path);
  expect(disk.stat(path)).toBeUndefined();
});

test('readFile() rejects pipes, devices and oversized files instead of blocking', () => {
  const root = makeRoot();
  const disk = new NodeDisk();
  execFileSync('mkfifo', [`${root}/pipe`]);
  for (const path of [`${root}/pipe`, '/dev/zero']) expect(() => disk.readFile(path)).toThrow('is not a regular file');
  disk.replaceFile(`${root}/file`, Buffer.alloc(100_000, 1));
  expect(disk.readFile(`${root}/file`, 100_000).equals(Buffer.alloc(100_000, 1))).toBe(true);
  expect(() => disk.readFile(`${root}/file`, 99_999)).toThrow('is larger than 99999 bytes');
});

test('operations that hang in one directory leave threads for another', ({ skip }) => {
  skip(process.platform === 'win32', 'needs mkfifo: run the test on Linux or macOS');
  const program = `
    import { execFileSync } from 'node:child_process';
    import { mkdtempSync, rmSync, writeSync } from 'node:fs';
    import { tmpdir } from 'node:os';
    import { NodeDisk } from ${JSON.stringify(import.meta.resolve('./node-disk.ts'))};
    const disk = new NodeDisk();
    const directories = ['hung', 'healthy'].map((name) => mkdtempSync(tmpdir() + '/' + name));
    const [hung] = directories.map((directory) => disk.isolate(directory, () => {}));
    // Opening a pipe blocks its thread until a writer appears.
    execFileSync('mkfifo', [directories[0] + '/pipe']);
    for (let i = 0; i < 50; i++) void disk.openAsync(directories[0] + '/pipe', 'read');
    await disk.replaceFileAsync(directories[1] + '/file', Buffer.of(1));
    writeSync(1, 'pending ' + hung.pendingOperations());
    for (const directory of directories) rmSync(directory, { recursive: true });
    process.kill(process.pid, 'SIGKILL');
  `;
  const options = { encoding: 'utf8', timeout: 50_000, killSignal: 'SIGKILL' } as const;
  expect(spawnSync(process.execPath, ['--input-type=module', '-e', program], options).stdout).toBe('pending 50');
});

test('a cached read fills exactly the given buffer, or reports failure', (context) => {
  const directory = makeRoot();
  const file = new NodeDisk().open(join(directory, 'file'), 'write');
  onTestFinished(() => {
    file.close();
    rmSync(directory, { recursive: true });
  });
  const content = new SeededRandom(1).bytes(50_000);
  file.write([content], 0);
  const memory = Buffer.alloc(30_000);
  const into = memory.subarray(1000, 21_000);
  if (file.readCached?.(123, into) !== true)
    context.skip('this platform or file system lacks RWF_NOWAIT. Run the test on Linux with ext4 or XFS');
  const expected = Buffer.concat([Buffer.alloc(1000), content.subarray(123, 20_123), Buffer.alloc(9000)]);
  expect(memory.equals(expected)).toBe(true);
  expect(file.readCached?.(40_000, into)).toBe(false);
});
