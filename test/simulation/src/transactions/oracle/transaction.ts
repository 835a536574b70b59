/** The state that the invariant checks keep for each transaction and for the process that runs it. */
import type { Millis } from '@tidelog/base';

/**
 * A transaction's state as its application knows it. `ending` means that it requested a commit whose result is unknown,
 * and `failed` that the commit was reported as failed.
 */
export type Outcome = 'open' | 'ending' | 'committed' | 'aborted' | 'failed';

/** One incarnation of a process that uses a transactional ID. */
export interface WriterIncarnation {
  readonly transactionalId: string;
  readonly incarnation: number;
  readonly startedAt: Millis;
  /** The time by which the process had certainly obtained the transactional ID, or undefined if it may not have. */
  establishedAt: Millis | undefined;
  /** The time of the last acknowledged commit. */
  committedAt: Millis;
  readonly process: { readonly diedAt: Millis; readonly lostInitAt?: Millis | undefined };
}

export class Transaction {
  readonly name: string;
  readonly incarnation: WriterIncarnation;
  readonly number: number;
  /** The partition of each record in the transaction, by record value. */
  readonly records = new Map<string, string>();
  /** For each source record that a stateful copier has copied, how many records its state had counted before. */
  readonly counts = new Map<string, number>();
  outcome: Outcome = 'open';
  /** True if a record was written after another process had certainly taken over the transactional ID. */
  isFenced = false;

  constructor(incarnation: WriterIncarnation, number: number) {
    this.incarnation = incarnation;
    this.number = number;
    this.name = `${incarnation.transactionalId}.${incarnation.incarnation}.${number}`;
  }

  /**
   * Returns the value of the next record: `writer.incarnation.transaction/record`, followed by `=text` if there is
   * text.
   */
  nameNext(text = ''): string {
    return `${this.name}/${this.records.size}${text === '' ? '' : `=${text}`}`;
  }
}

/** Returns the name of the transaction that wrote a record. */
export function transactionOf(value: string): string {
  return value.slice(0, value.indexOf('/'));
}

/** Returns the value of the source record if this record is a copy, and otherwise undefined. */
export function sourceOf(value: string): string | undefined {
  const at = value.indexOf('=');
  return at < 0 ? undefined : value.slice(at + 1);
}
