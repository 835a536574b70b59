import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NodeDisk, type DiskFile } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { createCluster } from './index.ts';

afterEach(() => void vi.restoreAllMocks());

/** Starts a cluster and returns once one of its writes waits, as in a busy thread pool, until `release` is called. */
async function clusterWithSlowWrite() {
  const real = new NodeDisk();
  const open = real.open.bind(real);
  const started = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  const openFiles = new Set<DiskFile>();
  let isSlow = false;
  const opened = vi.spyOn(NodeDisk.prototype, 'open').mockImplementation((path, mode) => {
    const file = open(path, mode);
    const write = file.writeAsync.bind(file);
    const close = file.close.bind(file);
    openFiles.add(file);
    file.writeAsync = async (pieces, position) => {
      if (isSlow) {
        started.resolve();
        await released.promise;
      }
      await write(pieces, position);
    };
    file.close = () => {
      openFiles.delete(file);
      close();
    };
    return file;
  });
  const cluster = await createCluster({ storage: 'disk', topics: { t: {} } });
  onTestFinished(async () => {
    released.resolve();
    await cluster.close();
  });
  isSlow = true;
  // Allocating the first producer ID commits metadata, which writes in the thread pool.
  cluster.produce('t', [{ value: 'a' }]).catch(() => undefined);
  await started.promise;
  opened.mockClear();
  return { cluster, opened, openFiles, release: released.resolve };
}

test.for(['close', 'reset'] as const)('%s deletes the data only after the last file is closed', async (method) => {
  const { cluster, openFiles, release } = await clusterWithSlowWrite();
  const marker = join(cluster.directory, 'marker');
  writeFileSync(marker, '');

  const done = cluster[method]();
  await pause(50);
  const stillOpen = [...openFiles];
  expect(stillOpen).not.toEqual([]);
  expect(existsSync(marker)).toBe(true);
  release();
  await done;

  expect(stillOpen.filter((file) => openFiles.has(file))).toEqual([]);
  expect(existsSync(marker)).toBe(false);
});

test('a restarted broker opens no file until the writes of the killed one have ended', async () => {
  const { cluster, opened, release } = await clusterWithSlowWrite();

  cluster.kill(1);
  const restarted = cluster.restart(1);
  await pause(200);
  expect(opened).not.toHaveBeenCalled();
  release();
  await restarted;

  expect(opened).toHaveBeenCalled();
});

test('a broker cannot restart on the old data while a reset waits', async () => {
  const { cluster, release } = await clusterWithSlowWrite();

  const reset = cluster.reset();
  await expect.poll(() => cluster.isRunning(1)).toBe(false);
  await expect(cluster.restart(1)).rejects.toThrow('cannot restart node 1: the cluster was reset');
  release();
  await reset;

  expect(await cluster.records('t')).toEqual([]);
});

test('an abandoned directory that cannot be deleted fails no later test', ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no file modes');
  // The directory must be one that every user can reach.
  const temporary = mkdtempSync('/tmp/tidelog-shared-');
  const abandoned = join(temporary, `tidelog-testing-${spawnSync(process.execPath, ['--version']).pid}-other`);
  mkdirSync(join(abandoned, 'node-1'), { recursive: true });
  chmodSync(temporary, 0o777);
  chmodSync(abandoned, 0o555);
  onTestFinished(() => {
    chmodSync(abandoned, 0o755);
    rmSync(temporary, { recursive: true });
  });
  const program = `
    const { diskStorage } = await import(${JSON.stringify(new URL('cluster-storage.ts', import.meta.url))});
    if (process.getuid() === 0) process.setuid(65534);
    diskStorage().close();
  `;

  const args = ['--conditions=source', '--input-type=module', '--eval', program];
  const result = spawnSync(process.execPath, args, { encoding: 'utf8', env: { ...process.env, TMPDIR: temporary } });

  expect(result).toMatchObject({ status: 0, stderr: '' });
  expect(existsSync(join(abandoned, 'node-1'))).toBe(true);
});
