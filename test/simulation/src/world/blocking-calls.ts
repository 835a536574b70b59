/** Detects disk calls that could block the event loop. */
import type { Disk, DiskFile } from '@tidelog/base';

/**
 * Besides the `Async` forms. `write` and `reserve` make up an append to the page cache, and the others return a promise
 * or need no device.
 */
const nonBlocking: ReadonlySet<string> = new Set<keyof Disk | keyof DiskFile>([
  'sync',
  'syncDirectory',
  'write',
  'reserve',
  'unreserve',
  'readCached',
  'size',
  'close',
]);

/** Wraps a disk and the files that it opens, and reports each call of a blocking method. */
export function watchBlockingCalls<T extends Disk | DiskFile>(target: T, onCall: (method: string) => void): T {
  const watch = (file: DiskFile): DiskFile => watchBlockingCalls(file, onCall);
  return new Proxy(target, {
    get(_, name: string) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        if (!nonBlocking.has(name) && !name.endsWith('Async')) onCall(name);
        const result: unknown = member.apply(target, args);
        if (name === 'open') return watch(result as DiskFile);
        return name === 'openAsync' ? (result as Promise<DiskFile>).then(watch) : result;
      };
    },
  });
}
