/**
 * Calls sendfile(2) and mincore(2) through `node:ffi`. That module is experimental, so it is an optional accelerator:
 * it is loaded on first use, and every caller has a fallback. See docs/design/zero-copy.md.
 */
import type * as Ffi from 'node:ffi';
import { optionalSystemCalls } from './node-ffi.ts';

/** The system calls for sending files. Files and sockets are given as file descriptors. */
export interface Sendfile {
  /** Returns true if the whole range is in the page cache, so that reading or sending it does not wait for the disk. */
  isCached(file: number, position: number, length: number): boolean;
  /**
   * Sends a range of a file to a non-blocking socket. Returns the number of bytes that the socket accepted, which is 0
   * if its buffer is full or the call failed. The socket references the file's pages instead of copying them, so the
   * range must not be overwritten or truncated afterward.
   */
  send(socket: number, file: number, position: number, length: number): number;
}

const signatures = {
  getpagesize: { arguments: [], return: 'i32' },
  mmap: { arguments: ['i64', 'i64', 'i32', 'i32', 'i32', 'i64'], return: 'i64' },
  mincore: { arguments: ['i64', 'i64', 'pointer'], return: 'i32' },
  munmap: { arguments: ['i64', 'i64'], return: 'i32' },
  sendfile: { arguments: ['i32', 'i32', 'pointer', 'i64'], return: 'i64' },
} as const;
const protNone = 0;
const mapShared = 1;
const mapFailed = -1n;

/** Returns the system calls, or undefined if they are unavailable. */
export const nodeSendfile: () => Sendfile | undefined = optionalSystemCalls(bind);

function bind({ dlopen }: typeof Ffi): Sendfile {
  const { getpagesize, mmap, mincore, munmap, sendfile } = dlopen(null, signatures).functions;
  const pageBytes = getpagesize();
  const offset = Buffer.alloc(8);
  let pageFlags = Buffer.alloc(0);
  return {
    // Unlike cachestat(2), mincore does not count pages that the kernel is still reading from the disk. It needs a
    // mapping of the range, which is never accessed.
    isCached(file, position, length) {
      const start = position - (position % pageBytes);
      const pages = Math.ceil((position + length - start) / pageBytes);
      if (pageFlags.length < pages) pageFlags = Buffer.alloc(pages);
      const size = BigInt(pages * pageBytes);
      const address = mmap(0n, size, protNone, mapShared, file, BigInt(start));
      if (address === mapFailed) return false;
      let isCached = mincore(address, size, pageFlags) === 0;
      munmap(address, size);
      for (let page = 0; isCached && page < pages; page++) isCached = ((pageFlags[page] as number) & 1) === 1;
      return isCached;
    },
    send(socket, file, position, length) {
      offset.writeBigInt64LE(BigInt(position));
      return Math.max(0, Number(sendfile(socket, file, offset, BigInt(length))));
    },
  };
}
