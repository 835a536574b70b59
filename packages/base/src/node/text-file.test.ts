import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { decodeText, maxTextFileBytes, readLimitedFile, readTextFile, textDecoderOf } from './text-file.ts';

const text = 'zoë=pä€🌊\r\n';
const directory = mkdtempSync(join(tmpdir(), 'text-file-'));
afterAll(() => rmSync(directory, { recursive: true }));

const encodings = {
  'UTF-8': Buffer.from(text),
  'UTF-8 with a byte order mark': Buffer.from(`\ufeff${text}`),
  'UTF-16LE': Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};

test.for(Object.entries(encodings))('%s gives the same text, whole or byte by byte', ([, bytes]) => {
  expect(decodeText(bytes, 'users')).toBe(text);
  const decoder = textDecoderOf(bytes.subarray(0, 2));
  expect(Array.from(bytes, (byte) => decoder.decode(Uint8Array.of(byte), { stream: true })).join('')).toBe(text);
});

test.for(
  Object.entries({
    'Windows-1252': Buffer.from('zoë=pä', 'latin1'),
    'UTF-16 without a byte order mark': Buffer.from('a=b', 'utf16le'),
    'truncated UTF-16': encodings['UTF-16LE'].subarray(0, -1),
    'UTF-32': Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]),
  }),
)('%s is rejected with the name of the file', ([, bytes]) => {
  expect(() => decodeText(bytes, 'users')).toThrow('users is not valid text: save the file as UTF-8');
});

test('invalid bytes are accepted only in a comment', () => {
  const options = { withoutComments: (all: string) => all.replaceAll(/^#.*/gm, '') };
  expect(decodeText(Buffer.from('# Zoë\na=b', 'latin1'), 'users', options)).toMatch(/\na=b$/);
  expect(() => decodeText(Buffer.from('# Zoë\r\na=ä', 'latin1'), 'users', options)).toThrow('line 2 of users is not');
});

test('a file is read up to the limit, and rejected above it', () => {
  const path = join(directory, 'large');
  const long = text.repeat(10_000);
  writeFileSync(path, long);
  expect(readTextFile(path, { maxBytes: Buffer.byteLength(long) })).toBe(long);
  truncateSync(path, maxTextFileBytes + 1);
  expect(() => readLimitedFile(path)).toThrow(`${path} is larger than the limit of 16777216 bytes`);
});

test('a directory is rejected with its name', () => {
  expect(() => readTextFile(directory)).toThrow(directory);
});
