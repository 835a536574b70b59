import zlib from 'node:zlib';
import { SeededRandom } from '@tidelog/core';
import { describe, expect, test } from 'vitest';
import { decompress } from './compression.ts';
import { KeptEngine } from './kept-engine.ts';

const cap = 100_000;
const engines = {
  gzip: {
    engine: new KeptEngine({ codec: 'gzip', open: () => zlib.createGunzip(), finish: zlib.constants.Z_FINISH }),
    pack: (bytes: Buffer) => zlib.gzipSync(bytes),
    unpack: (bytes: Buffer) => zlib.gunzipSync(bytes, { maxOutputLength: cap }),
  },
  zstd: {
    engine: new KeptEngine({
      codec: 'zstd',
      open: () => zlib.createZstdDecompress(),
      finish: zlib.constants.ZSTD_e_end,
    }),
    pack: (bytes: Buffer) => zlib.zstdCompressSync(bytes),
    unpack: (bytes: Buffer) => zlib.zstdDecompressSync(bytes, { maxOutputLength: cap }),
  },
} as const;

describe.each(['gzip', 'zstd'] as const)('%s', (codec) => {
  const { engine, pack, unpack } = engines[codec];

  test('gives what node:zlib gives, whatever came before and whatever was claimed', () => {
    const random = new SeededRandom(5);
    for (let round = 0; round < 400; round++) {
      const plain = Buffer.alloc(random.below(2) === 0 ? random.below(300) : random.below(2 * cap), 'the tide ');
      const packed = random.below(4) === 0 ? Buffer.concat([pack(plain), pack(plain)]) : pack(plain);
      if (random.below(3) === 0) packed[random.below(packed.length)] = random.below(256);
      const bytes = random.below(5) === 0 ? packed.subarray(0, random.below(packed.length)) : packed;
      const claimed = random.below(cap);
      expect(resultOf(() => engine.decompress(bytes, claimed, cap))).toEqual(resultOf(() => unpack(bytes)));
    }
  });

  test('what was decompressed to be kept stays as it is', () => {
    const first = decompress(codec, pack(Buffer.from('first')), cap);
    decompress(codec, pack(Buffer.from('other')), cap);
    expect(first.toString()).toBe('first');
  });
});

test('a runtime whose streams have no such engine is left to the caller', () => {
  const open = (): zlib.Zlib => ({}) as zlib.Zlib;
  expect(new KeptEngine({ codec: 'gzip', open, finish: 0 }).decompress(Buffer.alloc(1), 1, 1)).toBeUndefined();
});

function resultOf(run: () => Buffer | undefined): string {
  try {
    return run()?.toString('latin1') ?? 'no engine';
  } catch {
    return 'rejected';
  }
}
