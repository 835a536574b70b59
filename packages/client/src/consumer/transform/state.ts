/** The state that a `transform` handler sees: a partition's committed entries, overlaid with one batch's changes. */
import { KafkaError } from '../../kafka-error.ts';
import { decode, encode, keyId, type AnyTypedTopic } from '../../table/compacted-topic.ts';
import type { EntryMap } from '../../table/core/entry-map.ts';

/**
 * The key-value state of a batch's partition. Its changes commit or abort with the batch's transaction. Keys are
 * compared by their serialized bytes. Each read deserializes a new copy, so only {@link set} changes a value.
 *
 * Every method throws `INVALID_ARGUMENT` for a null key, for a serde that returns a promise, and once the handler has
 * finished. Iteration yields the `[key, value]` pairs in no particular order.
 */
export interface State<Key, Value, KeyInput = Key, ValueInput = Value> extends Iterable<[Key, Value]> {
  /** Returns the value of a key, or undefined if it has none. */
  get(key: KeyInput): Value | undefined;
  /** Sets the value of a key. A null value deletes the key. */
  set(key: KeyInput, value: ValueInput | null): void;
  /** Deletes a key. */
  delete(key: KeyInput): void;
}

/** Key IDs with their serialized values. Undefined is a deletion. */
export type StateChanges = readonly (readonly [string, string | undefined])[];

export class BatchState implements State<unknown, unknown> {
  readonly #changelog: AnyTypedTopic;
  readonly #committed: EntryMap<string>;
  readonly #changes = new Map<string, string | undefined>();
  #isSealed = false;

  constructor(changelog: AnyTypedTopic, committed: EntryMap<string>) {
    this.#changelog = changelog;
    this.#committed = committed;
  }

  get(key: unknown): unknown {
    const value = this.#read(keyId(this.#changelog, key));
    return value === undefined ? undefined : decode(this.#changelog, 'value', value);
  }

  set(key: unknown, value: unknown): void {
    this.#checkOpen();
    this.#changes.set(keyId(this.#changelog, key), encode(this.#changelog, 'value', value));
  }

  delete(key: unknown): void {
    this.set(key, null);
  }

  *[Symbol.iterator](): Generator<[unknown, unknown], void, undefined> {
    this.#checkOpen();
    for (const id of this.#ids()) {
      const value = this.#read(id);
      if (value !== undefined) yield [decode(this.#changelog, 'key', id), decode(this.#changelog, 'value', value)];
    }
  }

  /** The entries that differ from the committed ones. */
  get changes(): StateChanges {
    return [...this.#changes].filter(([id, value]) => value !== this.#committed.get(id));
  }

  /** Rejects all later calls, which would miss the transaction. */
  seal(): void {
    this.#isSealed = true;
  }

  *#ids(): Generator<string, void, undefined> {
    const added = [...this.#changes.keys()].filter((id) => this.#committed.get(id) === undefined);
    for (const [id] of this.#committed) yield id;
    yield* added;
  }

  #read(id: string): string | undefined {
    this.#checkOpen();
    return this.#changes.has(id) ? this.#changes.get(id) : this.#committed.get(id);
  }

  #checkOpen(): void {
    if (this.#isSealed)
      throw new KafkaError('INVALID_ARGUMENT', "This batch's state is closed: use it before the handler returns");
  }
}
