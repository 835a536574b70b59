/**
 * Returns a read-only array whose elements are computed on access. Use it for large responses: the encoder reads each
 * element once, so the elements are never all in memory together.
 */
export function lazyList<Source, Element>(
  sources: readonly Source[],
  make: (source: Source) => Element,
): readonly Element[] {
  const isIndex = (key: string | symbol): key is string => typeof key === 'string' && Number(key) in sources;
  return new Proxy<Element[]>([], {
    get: (target, key) => {
      if (key === 'length') return sources.length;
      return isIndex(key) ? make(sources[Number(key)] as Source) : Reflect.get(target, key);
    },
    has: (target, key) => isIndex(key) || Reflect.has(target, key),
  });
}
