import { Chunks, runSteps } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { compress, decompress, decompressInSteps } from './compression.ts';

const mebibyte = 1024 * 1024;
const limit = 8 * mebibyte;

describe.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('decompressInSteps with %s', (codec) => {
  const inSteps = (bytes: Buffer) => decompressInSteps(codec, Chunks.of(bytes), limit);

  test('yields, and is not affected by decompressions between its steps', () => {
    const plain = Buffer.alloc(limit, 'the tide ');
    const other = compress(codec, Buffer.alloc(1000, 'other'));
    const steps = inSteps(compress(codec, plain));
    let step = steps.next();
    let count = 0;
    for (; step.done !== true; step = steps.next(), count++) decompress(codec, other, limit);
    decompress(codec, other, limit);
    expect(count).toBeGreaterThanOrEqual(3);
    expect(step.value.equals(plain)).toBe(true);
  });

  test.for([mebibyte, 2 * mebibyte + 1, limit + 1])('agrees with decompress on %i bytes', (size) => {
    const whole = compress(codec, Buffer.alloc(size, 'the tide '));
    const suffixes = [Buffer.alloc(0), Buffer.alloc(8), Buffer.from('trailing'), compress(codec, Buffer.from('next'))];
    for (const bytes of [whole.subarray(0, -2), ...suffixes.map((suffix) => Buffer.concat([whole, suffix]))]) {
      const [actual, expected] = [() => runSteps(inSteps(bytes)), () => decompress(codec, bytes, limit)].map(resultOf);
      expect(actual === expected).toBe(true);
    }
  });
});

function resultOf(run: () => Buffer): string {
  try {
    return run().toString('latin1');
  } catch (error) {
    return String(error);
  }
}
