/**
 * Remembers the latest requests of one kind, so that a retry is not applied again. The receipts form a ring whose
 * positions are their keys, so compaction bounds them in the log too.
 */
import type { Millis } from '@tidelog/base';
import type { EncodeOf } from '@tidelog/protocol';
import { decodeValue, ReceiptValue, type Decision } from './queue-records.ts';

export const noRequestId = 0;
const maxReceipts = 16_384;
/** A ring grows to this size even if the broker has no free memory. */
const minReceipts = 256;

export class Receipts {
  readonly #keyPrefix: Buffer;
  readonly #hasFreeMemory: () => boolean;
  readonly #requestIds: number[] = [];
  readonly #offsets: number[] = [];
  readonly #times: Millis[] = [];
  #next = 0;
  #forgottenUpTo: Millis = -1;

  constructor(keyPrefix: Buffer, hasFreeMemory: () => boolean) {
    this.#keyPrefix = keyPrefix;
    this.#hasFreeMemory = hasFreeMemory;
  }

  /** Twice the size of the arrays, because they are on the heap and the budget is meant for memory outside it. */
  get bytes(): number {
    return 48 * this.#offsets.length;
  }

  /** The wall time of the last receipt that was overwritten, or -1. */
  get forgottenUpTo(): Millis {
    return this.#forgottenUpTo;
  }

  /** Returns the offset of the request's receipt, if it has one. */
  find(requestId: number): number | undefined {
    if (requestId === noRequestId) return undefined;
    const position = this.#requestIds.indexOf(requestId);
    return position < 0 ? undefined : this.#offsets[position];
  }

  /** Must follow the request's other records in the log. */
  write(receipt: EncodeOf<typeof ReceiptValue>, decision: Decision): void {
    const isAtEnd = this.#next >= Math.max(minReceipts, this.#offsets.length);
    const position = isAtEnd && (this.#next >= maxReceipts || !this.#hasFreeMemory()) ? 0 : this.#next;
    const value = { ...receipt, forgottenUpTo: this.#times[position] ?? this.#forgottenUpTo };
    const key = Buffer.concat([this.#keyPrefix, Buffer.from(String(position))]);
    const offset = decision.write(decision.record(key, ReceiptValue.encode(value, 0)));
    this.#set(position, value, { offset, timestamp: decision.wall });
  }

  replay(position: number, value: Buffer, record: Record<'offset' | 'timestamp', number>): void {
    this.#set(position, decodeValue(ReceiptValue, value), record);
  }

  #set(
    position: number,
    { requestId, forgottenUpTo }: Record<'requestId' | 'forgottenUpTo', number>,
    { offset, timestamp }: Record<'offset' | 'timestamp', number>,
  ): void {
    this.#requestIds[position] = requestId;
    this.#offsets[position] = offset;
    this.#times[position] = timestamp;
    this.#forgottenUpTo = forgottenUpTo;
    this.#next = position + 1;
  }
}
