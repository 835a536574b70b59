/** How a producer is configured if the user has no options for it, as in a table, the CLI and the console. */
import type { Codec } from '@tidelog/protocol';
import type { ProducerOptions } from './options.ts';

/** Leaves the size limit to the topic's max.message.bytes. */
export const anyRecordSize = { maxRequestBytes: Number.MAX_SAFE_INTEGER } as const satisfies ProducerOptions;

const compressedFromBytes = 64 * 1024;

interface Copy {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

/** Returns the codec for copies of records. A large original may have fitted its topic only in compressed form. */
export function codecForCopies(copies: readonly Copy[]): Codec {
  const hasLarge = copies.some(({ key, value }) => (key?.length ?? 0) + (value?.length ?? 0) >= compressedFromBytes);
  return hasLarge ? 'gzip' : 'none';
}
