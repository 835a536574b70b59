/**
 * Limits the number of partitions, keys or topics in one request. An item takes a few bytes on the wire but hundreds on
 * the heap, even if it is unknown or unauthorized, so one maximum-size request could exhaust the heap.
 */
import { RejectedRequestError } from '@tidelog/net';

/** The limit is far above the number of partitions that a broker can host. */
export const maxRequestItems = 500_000;

/**
 * Throws if `count` exceeds the limit, which closes the connection. No error response is sent, because it would have to
 * list every item.
 */
export function checkRequestItemLimit(count: number, what: string): void {
  if (count <= maxRequestItems) return;
  throw new RejectedRequestError(
    'size',
    `the request has ${count} ${what}, above the limit of ${maxRequestItems}: split it into smaller requests`,
  );
}
