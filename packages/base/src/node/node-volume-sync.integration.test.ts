import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { optionalSystemCalls } from './node-ffi.ts';
import { isInPlaceFileSystem, VolumeSync } from './node-volume-sync.ts';

test('covers the open files of its own file system, where that supports syncfs, until it is closed', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'tidelog-volume-'));
  const own = fs.openSync(join(directory, 'segment'), 'w');
  const foreign = fs.openSync(process.platform === 'linux' ? '/dev/null' : import.meta.filename, 'r');
  const notOpen = 1_000_000;
  onTestFinished(() => {
    for (const descriptor of [own, foreign]) fs.closeSync(descriptor);
    fs.rmSync(directory, { recursive: true });
  });
  const isSupported = optionalSystemCalls(() => isInPlaceFileSystem(fs.statfsSync(directory)))() === true;
  const volume = new VolumeSync(directory);
  expect(await volume.sync([foreign, own, notOpen])).toEqual(isSupported ? [own] : []);
  expect(await volume.sync([own])).toEqual(isSupported ? [own] : []);
  await volume.close();
  expect(await volume.sync([own])).toEqual([]);
});

test('covers nothing if its directory cannot be opened', async () => {
  expect(await new VolumeSync(join(tmpdir(), 'tidelog-missing')).sync([0])).toEqual([]);
});
