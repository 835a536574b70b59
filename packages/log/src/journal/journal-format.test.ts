import { MemoryDisk } from '@tidelog/base';
import { expect, test } from 'vitest';
import { decodeFile, encodeGroup, journalFileName, listJournalFiles } from './journal-format.ts';

const file = journalFileName('/data', 10);
const entry = { name: 't-0/0.log', position: 2 ** 33, bytes: Buffer.alloc(20, 1) };
const encode = (): Promise<Buffer> =>
  encodeGroup(file, [{ ...entry, length: entry.bytes.length }], (_, into) => void entry.bytes.copy(into));

test('journal files are replayed in numeric order, and copies of them are ignored', () => {
  const disk = new MemoryDisk();
  disk.makeDirectory('/data');
  for (const name of ['10.journal', '9.journal', '8.journal.bak', '._7.journal'])
    disk.replaceFile(`/data/${name}`, Buffer.alloc(0));
  expect(listJournalFiles(disk, '/data').map(({ number }) => number)).toEqual([9, 10]);
});

test.for<readonly [string, (group: Buffer) => Buffer, 'torn' | 'corrupt']>([
  ['an incomplete header', (group) => group.subarray(0, 3), 'torn'],
  ['incomplete entries', (group) => group.subarray(0, -1), 'torn'],
  ['a blank sector', (group) => group.fill(0), 'torn'],
  ['a changed byte', (group) => group.fill(2, group.length - 1), 'corrupt'],
])('replay stops at a group with %s', async ([, damage, kind]) => {
  const last = damage(await encode());
  expect(decodeFile(file, Buffer.concat([await encode(), last]))).toEqual({
    entries: [entry],
    tornBytes: last.length,
    isCorrupt: kind === 'corrupt',
  });
});

test('the blocks of a removed journal file are not replayed', async () => {
  expect(decodeFile(journalFileName('/data', 11), await encode()).entries).toEqual([]);
});
