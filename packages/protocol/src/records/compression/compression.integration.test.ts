import { spawnSync } from 'node:child_process';
import zlib from 'node:zlib';
import { Chunks, SeededRandom } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { ErrorCode, ProtocolError } from '../../errors.ts';
import { compress, compressAsync, decompress, decompressAsync } from './compression.ts';

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const compressingCodecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const;
const mebibyte = 1 << 20;

function codeOf(run: () => unknown): number | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return error.code;
    throw error;
  }
}

/** Returns up to 5,000 random bytes followed by repetitive text. */
function payload(length: number): Buffer {
  const random = new SeededRandom(length);
  const noise = random.bytes(Math.min(length, 5000));
  return Buffer.concat([noise, Buffer.from('the tide comes in, '.repeat(length / 19 + 1))]).subarray(0, length);
}

describe.each(codecs)('%s', (codec) => {
  test.each([0, 1, 100, 32_768, 65_536, 70_001, 400_000])(
    'round-trips %i bytes, synchronously and asynchronously',
    async (length) => {
      const bytes = payload(length);
      const compressed = compress(codec, bytes);
      expect(decompress(codec, compressed, length).equals(bytes)).toBe(true);
      expect((await decompressAsync(codec, compressed, length)).equals(bytes)).toBe(true);
      const compressedAsync = await compressAsync(codec, Chunks.of(bytes.subarray(0, 1), bytes.subarray(1)));
      expect(decompress(codec, compressedAsync, length).equals(bytes)).toBe(true);
    },
  );
});

describe.each(compressingCodecs)('%s with malformed input', (codec) => {
  test('output that is one byte over the limit is rejected', async () => {
    const compressed = compress(codec, payload(400_000));
    expect(codeOf(() => decompress(codec, compressed, 399_999))).toBe(ErrorCode.INVALID_RECORD);
    await expect(decompressAsync(codec, compressed, 399_999)).rejects.toMatchObject({ code: ErrorCode.INVALID_RECORD });
  });

  test('truncated or empty input is rejected as corrupt', () => {
    const compressed = compress(codec, payload(3000));
    for (let length = 0; length < compressed.length; length += length < 40 ? 1 : 37) {
      const code = codeOf(() => decompress(codec, compressed.subarray(0, length), mebibyte));
      // A snappy header with no blocks is a valid empty stream.
      if (codec === 'snappy' && length === 16) continue;
      expect(code).toBe(ErrorCode.CORRUPT_MESSAGE);
    }
  });

  test('mutated input throws a ProtocolError or stays within the output limit', () => {
    const random = new SeededRandom(4);
    const compressed = compress(codec, payload(3000));
    for (let round = 0; round < 3000; round++) {
      const copy = Buffer.from(compressed);
      for (let n = random.below(3); n >= 0; n--) copy[random.below(copy.length)] = random.below(256);
      const code = codeOf(() => expect(decompress(codec, copy, 5000).length).toBeLessThanOrEqual(5000));
      expect([undefined, ErrorCode.CORRUPT_MESSAGE, ErrorCode.INVALID_RECORD]).toContain(code);
    }
  });

  test('a 512 MiB decompression bomb is rejected with bounded memory use', () => {
    const bomb = bombs[codec]();
    expect(bomb.length).toBeLessThan(32 * mebibyte);
    const { code, growthMebibytes } = decompressInChildProcess(codec, bomb);
    expect(code).toBe(ErrorCode.INVALID_RECORD);
    expect(growthMebibytes).toBeLessThan(64);
  });
});

/** Decompresses in a child process, so that other tests do not affect RSS. Returns the error code and RSS growth. */
function decompressInChildProcess(
  codec: string,
  bomb: Buffer,
): { readonly code?: number; readonly growthMebibytes: number } {
  const script = `
    import { readFileSync } from 'node:fs';
    import { compress, decompress } from ${JSON.stringify(new URL('./compression.ts', import.meta.url).href)};
    const bomb = readFileSync(0);
    decompress('${codec}', compress('${codec}', Buffer.alloc(100)), 100);
    const before = process.memoryUsage.rss();
    let code;
    try {
      decompress('${codec}', bomb, ${8 * mebibyte});
    } catch (error) {
      code = error.code;
    }
    const growthMebibytes = (process.memoryUsage.rss() - before) / 1024 / 1024;
    console.log(JSON.stringify({ code, growthMebibytes }));`;
  const args = ['--conditions=source', '--input-type=module', '-e', script];
  const { stdout, stderr } = spawnSync(process.execPath, args, { input: bomb, encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as ReturnType<typeof decompressInChildProcess>;
}

const bombSize = 512 * mebibyte;

/** Small inputs that decompress to 512 MiB. */
const bombs: Record<(typeof compressingCodecs)[number], () => Buffer> = {
  gzip: () => {
    const member = zlib.gzipSync(Buffer.alloc(16 * mebibyte));
    return Buffer.concat(Array<Buffer>(bombSize / (16 * mebibyte)).fill(member));
  },
  zstd: () => {
    const frame = zlib.zstdCompressSync(Buffer.alloc(16 * mebibyte));
    return Buffer.concat(Array<Buffer>(bombSize / (16 * mebibyte)).fill(frame));
  },
  snappy: () => {
    const head = compress('snappy', Buffer.alloc(32_768)).subarray(0, 16);
    const block = compress('snappy', Buffer.alloc(32_768)).subarray(16);
    return Buffer.concat([head, ...Array<Buffer>(bombSize / 32_768).fill(block)]);
  },
  lz4: () => {
    const one = compress('lz4', Buffer.alloc(4 * mebibyte));
    const block = one.subarray(7, one.length - 4);
    return Buffer.concat([
      one.subarray(0, 7),
      ...Array<Buffer>(bombSize / (4 * mebibyte)).fill(block),
      Buffer.alloc(4),
    ]);
  },
};

describe('snappy', () => {
  test('reads a raw block without Xerial framing, as some clients send it', () => {
    const bare = compress('snappy', Buffer.from('hello hello hello hello')).subarray(20);
    expect(decompress('snappy', bare, 100).toString()).toBe('hello hello hello hello');
  });

  test('an impossible uncompressed length is rejected before allocation', () => {
    const block = Buffer.from([0x80, 0x80, 0x80, 0x80, 0x04, 0x00, 0x61]);
    expect(codeOf(() => decompress('snappy', block, 2 ** 32))).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(codeOf(() => decompress('snappy', block, mebibyte))).toBe(ErrorCode.INVALID_RECORD);
  });

  test('a stream of many tiny blocks is rejected before decompression', async () => {
    const head = compress('snappy', Buffer.from('a')).subarray(0, 16);
    const tiny = Buffer.from([0, 0, 0, 3, 1, 0, 0x41]);
    const stream = (blocks: number): Buffer => Buffer.concat([head, ...Array<Buffer>(blocks).fill(tiny)]);
    expect(decompress('snappy', stream(16), mebibyte).length).toBe(16);
    expect(codeOf(() => decompress('snappy', stream(17), mebibyte))).toBe(ErrorCode.CORRUPT_MESSAGE);
    const rejected = decompressAsync('snappy', stream(100_000), mebibyte);
    await expect(rejected).rejects.toMatchObject({ code: ErrorCode.CORRUPT_MESSAGE });
  });

  test('an invalid block length in the framing is rejected as corrupt', () => {
    const compressed = compress('snappy', Buffer.from('hello'));
    for (const length of [-1, 0, 1000, 2 ** 31 - 1]) {
      const copy = Buffer.from(compressed);
      copy.writeInt32BE(length, 16);
      expect(codeOf(() => decompress('snappy', copy, mebibyte))).toBe(ErrorCode.CORRUPT_MESSAGE);
    }
  });
});

describe('zstd', () => {
  test('asynchronous compression declares the content size, which bounds its memory', async () => {
    const bytes = new SeededRandom(1).bytes(5000);
    expect(await compressAsync('zstd', bytes, 22)).toEqual(compress('zstd', bytes, 22));
  });

  test('a window larger than 128 MiB is rejected', () => {
    const frame = Buffer.from('28b52ffd00a8010000', 'hex');
    expect(codeOf(() => decompress('zstd', frame, mebibyte))).toBe(ErrorCode.CORRUPT_MESSAGE);
  });

  test('a frame with a huge declared content size is rejected', () => {
    const frame = Buffer.from('28b52ffde000000000040000000100000061', 'hex');
    expect(codeOf(() => decompress('zstd', frame, mebibyte))).toBeDefined();
  });

  test('reads frames with content size fields of different widths', () => {
    for (const size of [0, 1, 255, 256, 65_791, 65_792, 3_000_000]) {
      const bytes = payload(size);
      expect(decompress('zstd', zlib.zstdCompressSync(bytes), size).equals(bytes)).toBe(true);
      if (size > 1)
        expect(codeOf(() => decompress('zstd', zlib.zstdCompressSync(bytes), size - 1))).toBe(ErrorCode.INVALID_RECORD);
    }
  });

  test('reads a streamed frame that has no content size', () => {
    const bytes = payload(200_000);
    const compressed = zlib.zstdCompressSync(bytes, { params: { [zlib.constants.ZSTD_c_contentSizeFlag]: 0 } });
    expect(decompress('zstd', compressed, bytes.length).equals(bytes)).toBe(true);
  });
});
