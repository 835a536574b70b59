/** One transaction, as the application that makes it sees it, and the process that it is made in. */
import type { Millis } from '@tidelog/core';

/** `ending`: the application has let it go, and was not told what became of it. */
export type Outcome = 'open' | 'ending' | 'committed' | 'aborted';

/** A process that writes under a transactional id, which is called like its place. */
export interface WriterLife {
  readonly place: string;
  readonly life: number;
  readonly startedAt: Millis;
  /** When it was first heard that the coordinator had given it the transactional id. */
  establishedAt: Millis | undefined;
  /** Its last commit that was acknowledged. */
  committedAt: Millis;
  readonly process: { readonly diedAt: Millis; readonly lostInitAt?: Millis | undefined };
}

export class Transaction {
  readonly name: string;
  readonly life: WriterLife;
  readonly number: number;
  /** What it writes, with the partition. */
  readonly records = new Map<string, string>();
  outcome: Outcome = 'open';
  /** Something was written in it after the id had been given to another process for certain. */
  isFenced = false;

  constructor(life: WriterLife, number: number) {
    this.life = life;
    this.number = number;
    this.name = `${life.place}.${life.life}.${number}`;
  }

  /** The name of its next record: `writer.life.transaction/record`, and what it stands for. */
  nameNext(text = ''): string {
    return `${this.name}/${this.records.size}${text === '' ? '' : `=${text}`}`;
  }
}

/** Of the transaction in which a record was written. */
export function transactionOf(value: string): string {
  return value.slice(0, value.indexOf('/'));
}

/** What a copier has copied; undefined for its other records, and for those of writers. */
export function sourceOf(value: string): string | undefined {
  const at = value.indexOf('=');
  return at < 0 ? undefined : value.slice(at + 1);
}
