/** Reads files with preadv2(2) and RWF_NOWAIT, which fails instead of waiting for the disk. */
import type * as Ffi from 'node:ffi';
import { optionalSystemCalls } from './node-ffi.ts';

/** Fills `into` from the page cache. Returns false if any byte is not cached, or if the call fails. */
type CachedRead = (file: number, position: number, into: Buffer) => boolean;

const signatures = { preadv2: { arguments: ['i32', 'pointer', 'i32', 'i64', 'i32'], return: 'i64' } } as const;
const rwfNowait = 8;

/** Returns the read function, or undefined if it is unavailable. */
export const nodeCachedRead: () => CachedRead | undefined = optionalSystemCalls(bind);

function bind({ dlopen, getRawPointer }: typeof Ffi): CachedRead {
  const { preadv2 } = dlopen(null, signatures).functions;
  // A `struct iovec`: the address and the length of the destination.
  const iovec = new BigUint64Array(new ArrayBuffer(16));
  return (file, position, into) => {
    const length = BigInt(into.length);
    iovec[0] = getRawPointer(into);
    iovec[1] = length;
    return preadv2(file, getRawPointer(iovec), 1, BigInt(position), rwfNowait) === length;
  };
}
