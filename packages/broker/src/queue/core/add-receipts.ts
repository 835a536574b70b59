/**
 * Remembers the latest AddJobs requests of a queue, so that a retry does not add a job again that has already finished.
 * The receipts form a ring whose positions are their keys, so compaction bounds them in the log too.
 */
import { decodeValue, keyPrefixes, ReceiptValue, type Decision } from './queue-records.ts';

const maxReceipts = 16_384;

export class AddReceipts {
  readonly #requestIds: number[] = [];
  readonly #offsets: number[] = [];
  #next = 0;

  get bytes(): number {
    return 16 * this.#offsets.length;
  }

  /** Returns the offset of the request's receipt, if it has one. */
  find(requestId: number): number | undefined {
    const position = requestId === 0 ? -1 : this.#requestIds.indexOf(requestId);
    return position < 0 ? undefined : this.#offsets[position];
  }

  /** Must follow the request's jobs in the log. */
  write(requestId: number, duplicates: readonly number[], decision: Decision): void {
    const key = Buffer.concat([keyPrefixes.receipt, Buffer.from(String(this.#next))]);
    this.#set(
      this.#next,
      requestId,
      decision.write(decision.record(key, ReceiptValue.encode({ requestId, duplicates }, 0))),
    );
  }

  replay(position: number, value: Buffer, offset: number): void {
    this.#set(position, decodeValue(ReceiptValue, value).requestId, offset);
  }

  #set(position: number, requestId: number, offset: number): void {
    this.#requestIds[position] = requestId;
    this.#offsets[position] = offset;
    this.#next = (position + 1) % maxReceipts;
  }
}
