import type { Bucket, ListedObject } from '@tidelog/base';

/** Yields all objects whose keys start with `prefix` in ascending order, and requests one page at a time. */
export async function* listAll(bucket: Bucket, prefix: string, startAfter?: string): AsyncGenerator<ListedObject> {
  for (let after = startAfter; ;) {
    const { objects, hasMore } = await bucket.list(prefix, { after });
    yield* objects;
    if (!hasMore) return;
    after = objects.at(-1)?.key;
  }
}
