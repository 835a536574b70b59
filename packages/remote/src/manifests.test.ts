import { BucketError, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { manifestRange, type Manifest } from './format/manifest.ts';
import { Manifests } from './manifests.ts';
import { MemoryBucket } from './testing/memory-bucket.ts';
import { collect, nextStamp, testPartition, uploadSegment } from './testing/segments.ts';

const common = { partition: testPartition, epochs: [{ epoch: 2, startOffset: 0 }], nextStamp };

/** Writes seven segments of ten offsets, one manifest each, with three entries per page. */
async function writeHistory() {
  const bucket = new MemoryBucket();
  const writer = new Manifests(bucket, { pageEntries: 3 });
  let base: Manifest | undefined;
  for (let offset = 0; offset < 70; offset += 10) {
    base = await writer.write({ ...common, base, append: [await uploadSegment(bucket, [offset, offset + 10])] });
  }
  bucket.requests.length = 0;
  return { bucket, writer, reader: new Manifests(bucket), manifest: must(base) };
}

test('a reader loads only the pages that it reaches, and each object once', async () => {
  const { bucket, reader, manifest } = await writeHistory();
  const [loaded] = await Promise.all([reader.load(manifest.key), reader.load(manifest.key)]);
  expect(loaded).toEqual(manifest);
  expect(manifestRange(loaded)).toMatchObject({ baseOffset: 0, nextOffset: 70, maxTimestamp: 690, segmentCount: 7 });
  for (let round = 0; round < 2; round++) {
    expect((await collect(reader.segments(loaded, 45))).map((segment) => segment.baseOffset)).toEqual([40, 50, 60]);
  }
  expect(bucket.requests.map(({ key }) => key)).toEqual([manifest.key, manifest.pages[1]?.key]);
});

test('a new log start drops whole pages and the leading entries of a page', async () => {
  const { writer, manifest } = await writeHistory();
  const trimmed = await writer.write({ ...common, base: manifest, startOffset: 45 });
  const segments = await collect(writer.segments(trimmed));
  expect(segments.map((segment) => segment.baseOffset)).toEqual([40, 50, 60]);
  const dataBytes = segments.reduce((sum, segment) => sum + segment.dataBytes, 0);
  expect(manifestRange(trimmed)).toMatchObject({ baseOffset: 40, segmentCount: 3, dataBytes });
  const keys = [trimmed.key, manifest.pages[1]?.key, ...segments.map(({ key }) => key)];
  expect(await collect(writer.referencedKeys(trimmed))).toEqual(keys);
});

test.for(['.page', '.page.copy', '.manifest', '.manifest.copy'])('a write fails without its %s', async (suffix) => {
  const { bucket, writer, manifest } = await writeHistory();
  const append = [await uploadSegment(bucket, [70, 80]), await uploadSegment(bucket, [80, 90])];
  bucket.intercept = ({ key }) => {
    if (key.endsWith(suffix)) throw new BucketError('denied', key, 'failed');
  };
  await expect(writer.write({ ...common, base: manifest, append })).rejects.toThrow(BucketError);
});

test('overlapping segments are rejected (KAFKA-16890)', async () => {
  const { bucket, writer, manifest } = await writeHistory();
  const append = [await uploadSegment(bucket, [65, 80])];
  await expect(writer.write({ ...common, base: manifest, append })).rejects.toThrow('overlaps');
});

test('a manifest under the wrong key is corrupt unless its copy is intact, and the failure is not cached', async () => {
  const { bucket, writer, reader, manifest } = await writeHistory();
  const original = must(bucket.objects.get(manifest.key));
  bucket.objects.set(manifest.key, must(bucket.objects.get((await writer.write(common)).key)));
  expect(await new Manifests(bucket).load(manifest.key)).toEqual(manifest);
  bucket.objects.delete(`${manifest.key}.copy`);
  await expect(reader.load(manifest.key)).rejects.toMatchObject({ kind: 'corrupt' });
  bucket.objects.set(manifest.key, original);
  expect(await reader.load(manifest.key)).toEqual(manifest);
});

test('a slow download is cached even if other objects have filled the cache in the meantime', async () => {
  const { bucket, writer, manifest } = await writeHistory();
  const others = [await writer.write(common), await writer.write(common)];
  const reader = new Manifests(bucket, { maxCachedEntries: 4 });
  const slow = Promise.withResolvers<void>();
  bucket.intercept = ({ key }) => (key === manifest.key ? slow.promise : undefined);
  const loading = reader.load(manifest.key);
  for (const { key } of others) await reader.load(key);
  slow.resolve();
  expect(await loading).toEqual(manifest);
  expect(reader.peek(manifest.key)).toEqual(manifest);
});
