import zlib from 'node:zlib';
import { Chunks, runSteps, SeededRandom } from '@tidelog/base';
import { describe, expect, test, vi } from 'vitest';
import { ProtocolError } from '../../errors.ts';
import { isTooLarge } from './compression-errors.ts';
import { decompress, decompressInSteps } from './compression.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';

const cap = 100_000;
const engines = {
  gzip: {
    engine: new ReusableDecompressor({
      codec: 'gzip',
      open: () => zlib.createGunzip(),
      compress: zlib.gzipSync,
      finish: zlib.constants.Z_FINISH,
    }),
    compress: (bytes: Buffer) => zlib.gzipSync(bytes),
    reference: (bytes: Buffer) => zlib.gunzipSync(bytes, { maxOutputLength: cap }),
  },
  zstd: {
    engine: new ReusableDecompressor({
      codec: 'zstd',
      open: () => zlib.createZstdDecompress(),
      compress: zlib.zstdCompressSync,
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

  test('without a handle, the public functions of node:zlib decompress the input and enforce the limit', () => {
    using _ = vi.spyOn(ReusableDecompressor.prototype, 'isSupported', 'get').mockReturnValue(false);
    const plain = Buffer.alloc(50_000, 'the tide ');
    const calls = [
      (bytes: Buffer, limit: number) => decompress(codec, bytes, limit),
      (bytes: Buffer, limit: number) => runSteps(decompressInSteps(codec, Chunks.of(bytes), limit)),
      (bytes: Buffer, limit: number) =>
        runSteps(decompressInSteps(codec, Chunks.of(bytes), limit, { isProduced: true })),
    ];
    for (const call of calls) {
      expect(call(compress(plain), cap).equals(plain)).toBe(true);
      expect(() => call(compress(plain), 49_999)).toThrow(expect.toSatisfy(isTooLarge));
      expect(() => call(compress(plain).fill(0xff, 7), cap)).toThrow(ProtocolError);
    }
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

const changesOfZlib: Record<string, (stream: zlib.Gunzip) => unknown> = {
  'has no handle': (stream) => Reflect.deleteProperty(stream, '_handle'),
  'has no write state': (stream) => Reflect.deleteProperty(stream, '_writeState'),
  'keeps the write state elsewhere': (stream) => Reflect.set(stream, '_writeState', new Uint32Array(2)),
  'cannot reset a handle': (stream) => Reflect.set(Reflect.get(stream, '_handle'), 'reset', undefined),
  'reports errors only to the stream': (stream) => {
    const handle = Reflect.get(stream, '_handle') as { onerror: unknown };
    const { onerror } = handle;
    Object.defineProperty(handle, 'onerror', { get: () => onerror, set: vi.fn() });
  },
};

test.each(Object.entries(changesOfZlib))('decompress returns undefined if node:zlib %s', (_, change) => {
  const open = (): zlib.Zlib => {
    const stream = zlib.createGunzip();
    change(stream);
    return stream;
  };
  const options = { codec: 'gzip', open, compress: zlib.gzipSync, finish: zlib.constants.Z_FINISH };
  expect(new ReusableDecompressor(options).decompress(zlib.gzipSync('a'), 1, 1)).toBeUndefined();
});

function resultOf(run: () => Buffer | undefined): string {
  try {
    return run()?.toString('latin1') ?? 'no engine';
  } catch {
    return 'rejected';
  }
}
