import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import { writeLargeBuffersSeparately } from './node-tls.ts';

test.each([[[1_000_000]], [[10, 300_000, 0, 65_536, 5]], [Array.from({ length: 30 }, () => 40_000)]])(
  'a TLS stream encrypts at most 64 KiB at a time (case %#)',
  async (sizes) => {
    const writes: Buffer[] = [];
    const stream = new Writable({
      writev: (pieces, done) => {
        writes.push(Buffer.concat(pieces.map(({ chunk }) => chunk as Buffer)));
        queueMicrotask(done);
      },
    });
    writeLargeBuffersSeparately(stream as TLSSocket);
    const buffers = sizes.map((size, i) => Buffer.alloc(size, `pattern ${i}`));
    stream.cork();
    for (const buffer of buffers) stream.write(buffer);
    await finished(stream.end());
    expect(Math.max(...writes.map(({ length }) => length))).toBe(65_536);
    expect(Buffer.concat(writes).equals(Buffer.concat(buffers))).toBe(true);
  },
);
