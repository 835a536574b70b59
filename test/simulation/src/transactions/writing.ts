/** The part of the transaction API that the writers use, with either `@tidelog/client` or `OldProducer`. */

export interface OutgoingRecord {
  readonly partition: number;
  readonly key?: string;
  /** Null for a tombstone. */
  readonly value: string | null;
  /** Called with the record's offset, before the transaction's commit is requested. */
  readonly onAcknowledged?: (offset: number) => void;
}

export interface Writing {
  send(topic: string, record: OutgoingRecord): Promise<unknown>;
}

export interface TransactionalProducer {
  transaction(work: (writing: Writing) => Promise<void>): Promise<void>;
}
