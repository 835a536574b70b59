import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { linesOf } from './input-lines.ts';

const text = '\ufeffone\ntwo\r\n\nfoür\rfive 🍕\r';
const lines = ['one', 'two', '', 'foür', 'five 🍕'].map((line) => Buffer.from(line));

test.for([
  ['UTF-8', Buffer.from(text), lines],
  ['UTF-16LE', Buffer.from(text, 'utf16le'), lines],
  ['UTF-16BE', Buffer.from(text, 'utf16le').swap16(), lines],
  ['raw bytes', Buffer.from('\xff\na\xe9', 'latin1'), [Buffer.from([0xff]), Buffer.from('a\xe9', 'latin1')]],
  ['one raw byte', Buffer.from([0xff]), [Buffer.from([0xff])]],
  ['only a byte order mark', Buffer.from('\ufeff', 'utf16le'), []],
] as const)('%s is split into lines at any chunk boundary', async ([, all, expected]) => {
  for (const size of [1, 2, 3, 100]) {
    const pieces = Array.from({ length: Math.ceil(all.length / size) }, (_, i) =>
      all.subarray(i * size, (i + 1) * size),
    );
    expect(await Array.fromAsync(linesOf(Readable.from(pieces)))).toEqual(expected);
  }
});

test('invalid UTF-16 is rejected', async () => {
  const input = Readable.from([Buffer.from('\ufeffa\ud800', 'utf16le')]);
  await expect(Array.fromAsync(linesOf(input))).rejects.toThrow('save the file as UTF-8');
});

test('an endless line is rejected as soon as it exceeds the limit', async () => {
  function* endless(): Generator<Buffer> {
    for (;;) yield Buffer.alloc(10, 'a');
  }
  await expect(Array.fromAsync(linesOf(Readable.from(endless()), 100))).rejects.toThrow('limit of 100 bytes');
});
