import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskQueues } from './node-disk-queue.ts';
import { NodeDisk } from './node-disk.ts';

const max = Number.MAX_SAFE_INTEGER;

test.for([
  [
    'virtiofs',
    { bsize: 2 ** 20, frsize: 4096, blocks: 51_200, bavail: 256 },
    { total: 200 * 2 ** 20, usable: 2 ** 20 },
  ],
  ['Node.js 22', { bsize: 4096, blocks: 51_200, bavail: 256 }, { total: 200 * 2 ** 20, usable: 2 ** 20 }],
  ['Amazon EFS', { bsize: 2 ** 20, frsize: 2 ** 20, blocks: 2 ** 43, bavail: 2 ** 43 }, { total: max, usable: max }],
] as const)('the size of a volume is its bytes, as a safe integer, on %s', async ([, stats, space]) => {
  const statfs = (_path: string, done: (error: null, result: object) => void): void => done(null, stats);
  const spy = vi.spyOn(fs, 'statfs').mockImplementation(statfs as typeof fs.statfs);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await new NodeDisk().freeBytesAsync(tmpdir())).toMatchObject(space);
});

test('an append does not wait behind a backlog of syncs', async () => {
  const path = fs.mkdtempSync(join(tmpdir(), 'tidelog-disk-'));
  const hanging: fs.NoParamCallback[] = [];
  const fdatasync = (_fd: number, done: fs.NoParamCallback): void => void hanging.push(done);
  const spy = vi.spyOn(fs, 'fdatasync').mockImplementation(fdatasync);
  syncBuiltinESMExports();
  // An earlier test may have created the process's queues, with fewer threads than a broker has.
  const queues = new DiskQueues(16);
  const submit = queues.submit.bind(queues);
  const redirect = vi.spyOn(DiskQueues.prototype, 'submit').mockImplementation(submit);
  const disk = new NodeDisk();
  const isolated = disk.isolate(path);
  onTestFinished(() => {
    isolated.close();
    redirect.mockRestore();
    fs.rmSync(path, { recursive: true });
  });
  const file = await disk.openAsync(join(path, 'segment'), 'write');
  const syncs = Array.from({ length: 20 }, () => file.sync());
  await file.writeAsync([Buffer.from('record')], 0);
  spy.mockRestore();
  syncBuiltinESMExports();
  for (const done of hanging) done(null);
  await Promise.all(syncs);
  await file.closeAsync();
  expect(fs.readFileSync(file.path, 'utf8')).toBe('record');
});
