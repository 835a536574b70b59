/** The storage that the registry's API is built on. */

/** A record of the registry's topic. A null value is a tombstone. */
export interface RegistryRecord {
  readonly key: string;
  readonly value: string | null;
}

/** One broker's view of the registry's topic. */
export interface RegistryStore {
  /** Sets the listener that receives every change, including those of the initial load. Call it before `sync`. */
  subscribe(listener: (record: RegistryRecord) => void): void;
  /**
   * Resolves when the listener has received every record that was acknowledged before this call, with the offset after
   * the last record that it has received. Rejects if that cannot be established in time.
   */
  sync(): Promise<number>;
  /**
   * Appends the records as one batch, provided that the log ends at `expectedOffset`. Resolves with true when they are
   * committed, and with false if the log ends elsewhere. After a rejection, the outcome is unknown.
   */
  append(records: readonly RegistryRecord[], expectedOffset: number): Promise<boolean>;
  /** Returns the lowest ID that the registry may allocate. It rises when IDs may have been issued and then lost. */
  minNextId(): number;
}
