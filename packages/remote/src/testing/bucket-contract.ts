/** The behavior that every Bucket has. `open` returns an empty bucket that lists three keys per page. */
import { Chunks, crc32cOf, SeededRandom, type Bucket, type ObjectSource } from '@tidelog/base';
import { expect, test } from 'vitest';
import { listAll } from '../bucket/list-all.ts';
import { collect } from './segments.ts';

const text = (value: string): Chunks => Chunks.of(Buffer.from(value));

export function testBucketContract(open: () => Promise<Bucket>): void {
  test('an object is returned whole or by range, and a range stops at its end', async () => {
    const bucket = await open();
    await bucket.put('a/b/-_c.segment', Chunks.join([text('01234'), text('56789')]));
    const get = async (position: number, length: number): Promise<string> =>
      String(await bucket.get('a/b/-_c.segment', { range: { position, length } }));
    expect(String(await bucket.get('a/b/-_c.segment'))).toBe('0123456789');
    expect([await get(0, 1), await get(3, 4), await get(8, 100), await get(10, 1)]).toEqual(['0', '3456', '89', '']);
  });

  test('a missing object is notFound, and deleting it succeeds', async () => {
    const bucket = await open();
    await bucket.put('a/gone', text('x'));
    await bucket.delete('a/gone');
    await bucket.delete('a/gone');
    await bucket.delete('b/never');
    for (const key of ['a/gone', 'b/never']) {
      await expect(bucket.get(key)).rejects.toMatchObject({ name: 'BucketError', kind: 'notFound', key });
    }
    expect(await bucket.list('')).toEqual({ objects: [], hasMore: false });
  });

  test('a listing is ordered, paged and limited to its prefix', async () => {
    const bucket = await open();
    const keys = ['g/1', 't/1/a', 't/1/b', 't/10/a', 't/2/a', 't/2/b', 't/2/c', 'u'];
    for (const key of keys.toReversed()) await bucket.put(key, text(key));
    const keysIn = async (prefix: string): Promise<string[]> =>
      (await collect(listAll(bucket, prefix))).map(({ key }) => key);
    expect(await keysIn('')).toEqual(keys);
    expect(await keysIn('t/1/')).toEqual(['t/1/a', 't/1/b']);
    expect(await keysIn('none/')).toEqual([]);
    const objects = ['t/10/a', 't/2/a', 't/2/b'].map((key) => ({ key, size: key.length }));
    for (const after of ['t/1/b', 't/1/missing']) {
      expect((await bucket.list('t/', { after })).objects.slice(0, 3)).toEqual(objects);
    }
    expect(await bucket.list('t/', { after: 't/3' })).toEqual({ objects: [], hasMore: false });
  });

  test('a streamed body is stored', async () => {
    const bucket = await open();
    const bytes = Chunks.of(new SeededRandom(1).bytes(300_000));
    await bucket.put('streamed', sourceOf(bytes));
    expect((await bucket.get('streamed')).equals(bytes.toBuffer())).toBe(true);
  });

  test('a body that fails leaves no object, and its error is passed on', async () => {
    const bucket = await open();
    const failure = new Error('the log was truncated');
    await bucket.put('first', text('x'));
    await expect(bucket.put('partial', sourceOf(text('0123456789'), failure))).rejects.toBe(failure);
    expect((await bucket.list('')).objects).toEqual([{ key: 'first', size: 1 }]);
  });
}

function sourceOf(bytes: Chunks, failure?: Error): ObjectSource {
  return {
    size: bytes.byteLength,
    crc32c: crc32cOf(bytes),
    async *read() {
      yield bytes.slice(0, 5);
      if (failure !== undefined) throw failure;
      yield bytes.slice(5);
    },
  };
}
