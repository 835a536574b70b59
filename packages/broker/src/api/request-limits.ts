/**
 * How many partitions, keys or topics a request may name. Each costs a few bytes there, hundreds while it is served,
 * also where it does not exist or is not allowed: one request of the largest size would take all of the heap.
 */
import { RejectedRequestError } from '@tidelog/net';

/** Far more than a broker can hold. */
export const namedMax = 500_000;

/** Closes the connection: an answer would have to name them all. */
export function checkRequestItemLimit(count: number, what: string): void {
  if (count <= namedMax) return;
  throw new RejectedRequestError('size', `a request names ${count} ${what}, over ${namedMax}: ask for less at once`);
}
