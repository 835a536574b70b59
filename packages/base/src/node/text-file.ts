/**
 * Reads and decodes the text files that users save. A file is UTF-8, unless a byte order mark declares UTF-16, as
 * Windows PowerShell writes it. The encoding is never guessed, because a wrong guess changes names and passwords.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { TextDecoder as Decoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** The size limit of a configuration, users, certificate, schema, JSON or CSV file. */
export const maxTextFileBytes = 16 * 1024 * 1024;

const chunkBytes = 64 * 1024;

export interface TextOptions {
  /** For a format with comments: removes them, but keeps their line breaks. Invalid bytes there are then accepted. */
  readonly withoutComments?: (text: string) => string;
}

/**
 * Returns the decoder for a file or stream that starts with `head`, which needs two bytes. The decoder removes the
 * byte order mark. It throws a TypeError on invalid bytes if `fatal` is true, and replaces them otherwise.
 */
export function textDecoderOf(head: Uint8Array, { fatal = true } = {}): Decoder {
  return new TextDecoder(getBOMEncoding(head) ?? 'utf-8', { fatal });
}

/** Returns the error for bytes that are not text. `place` names the file, and the line if it is known. */
export function invalidTextError(place: string): Error {
  return new Error(`${place} is not valid text: save the file as UTF-8`);
}

/**
 * Decodes the contents of the file `path`.
 * @throws if they are not valid text. That includes null characters, which indicate UTF-16 without a byte order mark.
 */
export function decodeText(bytes: Uint8Array, path: string, { withoutComments }: TextOptions = {}): string {
  let text: string;
  try {
    text = textDecoderOf(bytes, { fatal: withoutComments === undefined }).decode(bytes);
  } catch {
    throw invalidTextError(path);
  }
  if (text.includes('\0')) throw invalidTextError(path);
  if (withoutComments === undefined || !text.includes('\ufffd')) return text;
  const content = withoutComments(text);
  const invalid = content.indexOf('\ufffd');
  if (invalid >= 0) throw invalidTextError(`line ${lineNumberAt(content, invalid)} of ${path}`);
  return text;
}

/** Returns the number of the line that contains the character at `index`, counted from 1. */
export function lineNumberAt(text: string, index: number): number {
  return text.slice(0, index).split(/\r\n?|\n/).length;
}

/**
 * Reads a file or a pipe, such as `/dev/stdin`.
 * @throws if it is larger than `maxBytes`: a file before it is read, and a pipe as soon as it exceeds the limit.
 */
export function readLimitedFile(path: string, maxBytes = maxTextFileBytes): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const stat = fstatSync(descriptor);
    if (stat.isDirectory()) throw new Error(`${path} is a directory, but a file is expected`);
    const chunks: Buffer[] = [];
    const chunk = Buffer.allocUnsafe(chunkBytes);
    let total = 0;
    while (Math.max(stat.size, total) <= maxBytes) {
      const length = readSync(descriptor, chunk);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, length)));
      total += length;
    }
    throw new Error(`${path} is larger than the limit of ${maxBytes} bytes`);
  } finally {
    closeSync(descriptor);
  }
}

/** Reads and decodes a text file. Throws like `readLimitedFile` and `decodeText`. */
export function readTextFile(path: string, options: TextOptions & { readonly maxBytes?: number } = {}): string {
  return decodeText(readLimitedFile(path, options.maxBytes), path, options);
}
