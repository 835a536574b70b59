/** Sends the records of `tidelog produce`, and reports how many were written. */
import { counted, errorMessage } from '@tidelog/base';
import { hasCode, type PlainRecord, type Producer } from '@tidelog/client';

/** Each record in flight has a receipt, which can take more memory than a short line. */
const unflushedMax = 50_000;
const reportIntervalMs = 1000;

/** Names a record's place in the input, such as `line 3 of orders.txt`. */
export interface InputPlace {
  readonly source: string;
  /** Undefined if the record is the whole source. */
  readonly line?: number;
}

export function placeText({ source, line }: InputPlace): string {
  return line === undefined ? source : `line ${line} of ${source}`;
}

export class Deliveries {
  readonly #producer: Producer;
  readonly #topic: string;
  #sent = 0;
  #written = 0;
  #failed = 0;
  #firstFailure = '';
  #reportedAt = -Infinity;
  #hasInvalidRecord = false;

  constructor(producer: Producer, topic: string) {
    this.#producer = producer;
    this.#topic = topic;
  }

  /** True if no further record should be sent. */
  get hasInvalidRecord(): boolean {
    return this.#hasInvalidRecord;
  }

  /** Returns a promise if the next record must wait. */
  send(record: PlainRecord, place: InputPlace): Promise<void> | undefined {
    const onFailed = (error: Error): void => this.#onFailed(error, place);
    const receipt = { onPartitioned: ignore, onDelivered: this.#onWritten, onFailed };
    const hasSpace = this.#producer.sendReporting(this.#topic, record, receipt);
    if (++this.#sent % unflushedMax === 0) return this.#producer.flush();
    return hasSpace ? undefined : this.#producer.ready();
  }

  /** Waits for the records in flight, and returns the number written. Throws if any failed, or the input has. */
  async finish(inputError?: Error): Promise<number> {
    await this.#producer.flush();
    const problems = inputError === undefined ? [] : [inputError.message];
    if (this.#failed > 0)
      problems.push(`${recordsWere(this.#failed)} not delivered, the first from ${this.#firstFailure}`);
    if (problems.length === 0) return this.#written;
    throw new Error([...problems, `${recordsWere(this.#written)} written to ${this.#topic}`].join('. '));
  }

  readonly #onWritten = (): void => void this.#written++;

  /** Reports failures as they occur, because the input may never end. */
  #onFailed(error: unknown, place: InputPlace): void {
    this.#failed++;
    this.#firstFailure ||= `${placeText(place)}: ${errorMessage(error)}`;
    this.#hasInvalidRecord ||= hasCode(error, 'INVALID_ARGUMENT');
    if (this.#hasInvalidRecord || performance.now() - this.#reportedAt < reportIntervalMs) return;
    this.#reportedAt = performance.now();
    console.error(`${placeText(place)} was not delivered: ${errorMessage(error)}`);
  }
}

function ignore(): void {}

function recordsWere(count: number): string {
  return `${counted(count, 'record')} ${count === 1 ? 'was' : 'were'}`;
}
