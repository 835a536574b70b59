/**
 * Returns a read-only array whose elements are computed on access. Use it for large responses: the encoder reads each
 * element once, so the elements are never all in memory together.
 */
export function lazyList<Source, Element>(
  sources: readonly Source[],
  make: (source: Source) => Element,
): readonly Element[] {
  return lazyArray(sources.length, (index) => make(sources[index] as Source));
}

/** Like `lazyList`, but computes each element from its index. */
export function lazyArray<Element>(length: number, make: (index: number) => Element): readonly Element[] {
  const isIndex = (key: string | symbol): key is string =>
    typeof key === 'string' && Number(key) >= 0 && Number(key) < length;
  return new Proxy<Element[]>([], {
    get: (target, key) => {
      if (key === 'length') return length;
      return isIndex(key) ? make(Number(key)) : Reflect.get(target, key);
    },
    has: (target, key) => isIndex(key) || Reflect.has(target, key),
  });
}
