/**
 * Remembers the latest requests of one kind, so that a retry is not applied again. The receipts form a ring whose
 * positions are their keys, so compaction bounds them in the log too.
 */
import type { Millis } from '@tidelog/core';
import type { EncodeOf } from '@tidelog/protocol';
import { decodeValue, ReceiptValue, type Decision } from './queue-records.ts';

const maxReceipts = 16_384;

export class Receipts {
  readonly #keyPrefix: Buffer;
  readonly #requestIds: number[] = [];
  readonly #offsets: number[] = [];
  readonly #times: Millis[] = [];
  #next = 0;

  constructor(keyPrefix: Buffer) {
    this.#keyPrefix = keyPrefix;
  }

  get bytes(): number {
    return 24 * this.#offsets.length;
  }

  /** The wall time up to which receipts may have been overwritten. */
  get forgottenUpTo(): Millis {
    return this.#times[this.#next] ?? -Infinity;
  }

  /** Returns the offset of the request's receipt, if it has one. */
  find(requestId: number): number | undefined {
    const position = requestId === 0 ? -1 : this.#requestIds.indexOf(requestId);
    return position < 0 ? undefined : this.#offsets[position];
  }

  /** Must follow the request's other records in the log. */
  write(receipt: EncodeOf<typeof ReceiptValue>, decision: Decision): void {
    const key = Buffer.concat([this.#keyPrefix, Buffer.from(String(this.#next))]);
    const offset = decision.write(decision.record(key, ReceiptValue.encode(receipt, 0)));
    this.#set(this.#next, receipt.requestId, { offset, timestamp: decision.wall });
  }

  replay(position: number, value: Buffer, record: Record<'offset' | 'timestamp', number>): void {
    this.#set(position, decodeValue(ReceiptValue, value).requestId, record);
  }

  #set(position: number, requestId: number, { offset, timestamp }: Record<'offset' | 'timestamp', number>): void {
    this.#requestIds[position] = requestId;
    this.#offsets[position] = offset;
    this.#times[position] = timestamp;
    this.#next = (position + 1) % maxReceipts;
  }
}
