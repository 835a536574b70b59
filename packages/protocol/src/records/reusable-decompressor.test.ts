import zlib from 'node:zlib';
import { Chunks, runSteps, SeededRandom } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { decompress, decompressInSteps } from './compression.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';

const cap = 100_000;
const engines = {
  gzip: {
    engine: new ReusableDecompressor({
      codec: 'gzip',
      open: () => zlib.createGunzip(),
      finish: zlib.constants.Z_FINISH,
    }),
    compress: (bytes: Buffer) => zlib.gzipSync(bytes),
    reference: (bytes: Buffer) => zlib.gunzipSync(bytes, { maxOutputLength: cap }),
  },
  zstd: {
    engine: new ReusableDecompressor({
      codec: 'zstd',
      open: () => zlib.createZstdDecompress(),
      finish: zlib.constants.ZSTD_e_end,
    }),
    compress: (bytes: Buffer) => zlib.zstdCompressSync(bytes),
    reference: (bytes: Buffer) => zlib.zstdDecompressSync(bytes, { maxOutputLength: cap }),
  },
} as const;

describe.each(['gzip', 'zstd'] as const)('%s', (codec) => {
  const { engine, compress, reference } = engines[codec];

  test('output matches node:zlib regardless of earlier input and the declared size', () => {
    const random = new SeededRandom(5);
    for (let round = 0; round < 400; round++) {
      const plain = Buffer.alloc(random.below(2) === 0 ? random.below(300) : random.below(2 * cap), 'the tide ');
      const compressed = random.below(4) === 0 ? Buffer.concat([compress(plain), compress(plain)]) : compress(plain);
      if (random.below(3) === 0) compressed[random.below(compressed.length)] = random.below(256);
      const bytes = random.below(5) === 0 ? compressed.subarray(0, random.below(compressed.length)) : compressed;
      const declared = random.below(cap);
      expect(resultOf(() => engine.decompress(bytes, declared, cap))).toEqual(resultOf(() => reference(bytes)));
    }
  });

  test('decompression in steps allocates no more than the declared size needs', () => {
    const plain = Buffer.alloc(50_000, 'the tide ');
    const output = runSteps(decompressInSteps(codec, Chunks.of(compress(plain)), cap));
    expect([output.equals(plain), output.buffer.byteLength]).toEqual([true, plain.length + 1]);
  });

  test('a buffer returned by decompress is not overwritten by the next call', () => {
    const first = decompress(codec, compress(Buffer.from('first')), cap);
    decompress(codec, compress(Buffer.from('other')), cap);
    expect(first.toString()).toBe('first');
  });
});

test('a zstd match beyond the window is rejected even after a frame with a larger window', () => {
  const header = Buffer.from('28b52ffd0000', 'hex');
  const rleBlocksOf1000Bytes = Buffer.from('421f0078'.repeat(7), 'hex');
  const matchAtDistance5000 = Buffer.from('450000000154000c1d8b13', 'hex');
  const frame = Buffer.concat([header, rleBlocksOf1000Bytes, matchAtDistance5000]);
  expect(decompress('zstd', Buffer.from(frame).fill(0x50, 5, 6), cap)).toHaveLength(7032);
  expect(() => decompress('zstd', frame, cap)).toThrow('the compressed data is corrupt');
});

test('decompress returns undefined if the runtime does not expose a zlib handle', () => {
  const open = (): zlib.Zlib => ({}) as zlib.Zlib;
  expect(
    new ReusableDecompressor({ codec: 'gzip', open, finish: 0 }).decompress(Buffer.alloc(1), 1, 1),
  ).toBeUndefined();
});

function resultOf(run: () => Buffer | undefined): string {
  try {
    return run()?.toString('latin1') ?? 'no engine';
  } catch {
    return 'rejected';
  }
}
