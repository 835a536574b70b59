/**
 * Copies records to another topic, for the console and the CLI. A transaction commits the copies together with the
 * replay's position, which is stored as the offsets of a consumer group. So read_committed consumers get each record
 * once, and any process can continue the replay. The group is deleted when the replay ends.
 */
import { hash } from 'node:crypto';
import { anyRecordSize, codecForCopies, KafkaError, settle, type Kafka, type Producer } from '@tidelog/client';
import { StateChangedError } from '../conditions.ts';
import type { RejectedRecord, ReplaySelection, ReplayState } from '../views/replay.ts';

/** The start of a replay's group ID and transactional ID, which are equal. */
const idPrefix = 'tidelog-replay-';
/** A replay that is killed blocks the read_committed consumers of its target for at most this long. */
const transactionTimeoutMs = 30_000;
const maxChunkRecords = 500;
const maxChunkBytes = 4 * 1024 * 1024;
/** An upper bound on the bytes that the batch format adds to a record and to each header. */
const recordOverhead = 100;
const headerOverhead = 10;
const defaultMaxMessageBytes = 1_000_000;
const rejectionCodes = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD', 'CORRUPT_MESSAGE']);

/** Returns the same ID for the same selection, so that the next attempt finds the position. */
export function replayIdOf(sourceId: string, targetId: string, selection: ReplaySelection): string {
  const { partitions = [], from, until, key, text, where, raw = false, isolation = 'read_committed' } = selection;
  const filters = [from, until, key, text, where, raw, isolation];
  const parts = [sourceId, targetId, partitions.toSorted((a, b) => a - b), ...filters];
  return idPrefix + hash('sha256', JSON.stringify(parts)).slice(0, 16);
}

/** Reads the progress of an unfinished replay. It does not disturb one that is running. */
export async function readReplay(kafka: Kafka, id: string, source: string): Promise<ReplayState> {
  const { results, failures } = await settle(kafka.admin.describeTransactions([id]));
  const failure = failures[id];
  if (failure !== undefined && failure.code !== 'TRANSACTIONAL_ID_NOT_FOUND') throw failure;
  const last = results[id];
  const lastCommit = last?.state.endsWith('Commit') === true ? `${last.producerId}-${last.producerEpoch}` : '';
  return { id, lastCommit, positions: (await kafka.admin.committedOffsets(id))[source] ?? {} };
}

/** Forgets the position of a replay, after its last record or to start again. */
export async function endReplay(kafka: Kafka, id: string): Promise<void> {
  const { admin } = kafka;
  // This waits for the offsets of a committed transaction, which would otherwise reappear after the deletion.
  const readOffsets = async () => (await admin.listConsumerGroupOffsets([id], { requireStable: true }))[id] ?? {};
  const [topic] = Object.keys(await readOffsets());
  // Once the group is gone, only a last commit tells an earlier preview that the records were copied.
  if (topic !== undefined && (await readReplay(kafka, id, topic)).lastCommit === '') {
    await using producer = kafka.producer({ transactionalId: id, transactionTimeoutMs });
    await producer.transaction(async (transaction) => {
      const stored = Object.entries((await readOffsets())[topic] ?? {});
      const offsets = stored.map(([partition, { offset }]) => ({ topic, partition: Number(partition), offset }));
      await transaction.commitOffsets(id, offsets);
    });
    await readOffsets();
  }
  const failure = (await settle(admin.deleteConsumerGroups([id]))).failures[id];
  if (failure !== undefined && failure.code !== 'GROUP_ID_NOT_FOUND') throw failure;
}

/** Returns whether the client has the permissions for a transactional replay, by trying them with an unused ID. */
export async function mayReplayOnce(kafka: Kafka, source: string): Promise<boolean> {
  const id = `${idPrefix}check`;
  try {
    // Without the permission to delete it, the check's group would remain and appear to lag.
    await endReplay(kafka, id);
    await using producer = kafka.producer({ transactionalId: id, transactionTimeoutMs });
    await producer.transaction((one) => one.commitOffsets(id, [{ topic: source, partition: 0, offset: 0 }]));
    await endReplay(kafka, id);
    return true;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    // Another check can fence this one.
    if (error.code === 'PRODUCER_FENCED' || error.code === 'INVALID_PRODUCER_EPOCH') return true;
    if (error.code.endsWith('_AUTHORIZATION_FAILED')) return false;
    throw error;
  }
}

export interface RecordCopy {
  /** The position of the original. */
  readonly partition: number;
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly (readonly [string, Buffer | null])[];
}

export interface ReplayOptions {
  readonly source: string;
  readonly target: string;
  /** The state that the user has confirmed. Without it, the replay has no transactions and stores no position. */
  readonly confirmed: Pick<ReplayState, 'id' | 'lastCommit'> | undefined;
  /** The target's settings, as far as they are readable. */
  readonly targetConfig: Readonly<Record<string, { readonly value: string | null }>>;
  /** Returns true to skip the record, and false to stop before it. */
  readonly onRejected: (record: RejectedRecord) => boolean;
  readonly deliveryTimeoutMs?: number;
}

type Positions = Readonly<Record<number, { readonly offset: number }>>;

export class Replay implements AsyncDisposable {
  readonly #kafka: Kafka;
  readonly #options: ReplayOptions;
  readonly #producer: Producer;
  /** The stored position, once this producer has fenced all earlier ones. */
  #positions: Positions | undefined;
  readonly #counts = { copied: 0, copiedBefore: 0, unconfirmed: 0 };

  constructor(kafka: Kafka, options: ReplayOptions) {
    const { confirmed, deliveryTimeoutMs } = options;
    this.#kafka = kafka;
    this.#options = options;
    const transactional = confirmed && { transactionalId: confirmed.id, transactionTimeoutMs };
    // A replay must not recreate a target that is deleted meanwhile.
    this.#producer = kafka.producer({
      ...anyRecordSize,
      ...transactional,
      deliveryTimeoutMs,
      allowAutoTopicCreation: false,
    });
  }

  /**
   * `copiedBefore` counts the records that an earlier attempt has copied. `unconfirmed` counts those that were sent
   * without a transaction and failed, and may have been written anyway.
   */
  get counts(): Readonly<Record<'copied' | 'copiedBefore' | 'unconfirmed', number>> {
    return this.#counts;
  }

  /**
   * Copies records, which must be in offset order within each partition. Resolves with false if `onRejected` has
   * stopped the replay. All records before the rejected one are then copied, and none after it.
   *
   * @throws {StateChangedError} if another replay of the selection has ended since the confirmation.
   */
  async copy(copies: AsyncIterable<RecordCopy>): Promise<boolean> {
    for await (const chunk of this.#chunksOf(copies)) if (!(await this.#copyChunk(chunk))) return false;
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#producer.close();
  }

  /** Fences other replays of the selection, and returns their position. Call it immediately before the first copy. */
  async #takeOver({ id, lastCommit: confirmedCommit }: Pick<ReplayState, 'id' | 'lastCommit'>): Promise<Positions> {
    const { source } = this.#options;
    const { lastCommit, positions: seen } = await readReplay(this.#kafka, id, source);
    const hasNewCommit = lastCommit !== '' && lastCommit !== confirmedCommit;
    const hasStarted = hasNewCommit || Object.keys(seen).length > 0;
    const readPositions = async (): Promise<Positions> => {
      const groups = await this.#kafka.admin.listConsumerGroupOffsets([id], { requireStable: true });
      const positions = groups[id]?.[source] ?? {};
      if (!hasStarted || Object.keys(positions).length > 0) return positions;
      throw new StateChangedError(
        'Another replay of these records has ended since the preview. Nothing more was copied',
      );
    };
    // Fencing erases the last commit, so that a retry with the same confirmation would pass.
    if (hasNewCommit) await readPositions();
    return await this.#producer.transaction(readPositions);
  }

  /**
   * A record that the target may reject is a chunk of its own. Otherwise its neighbors would be written and aborted,
   * which read_uncommitted consumers see as duplicates.
   */
  async *#chunksOf(copies: AsyncIterable<RecordCopy>): AsyncGenerator<readonly RecordCopy[]> {
    const { targetConfig } = this.#options;
    const maxBytes = Number(targetConfig['max.message.bytes']?.value ?? defaultMaxMessageBytes);
    const isCompacted = targetConfig['cleanup.policy']?.value?.includes('compact') === true;
    let chunk: RecordCopy[] = [];
    let bytes = 0;
    for await (const copy of copies) {
      const size = sizeOf(copy);
      const isSuspect = size > maxBytes || (isCompacted && copy.key === null);
      if (chunk.length > 0 && (isSuspect || chunk.length === maxChunkRecords || bytes + size > maxChunkBytes)) {
        yield chunk;
        chunk = [];
        bytes = 0;
      }
      if (isSuspect) {
        yield [copy];
        continue;
      }
      chunk.push(copy);
      bytes += size;
    }
    if (chunk.length > 0) yield chunk;
  }

  async #copyChunk(chunk: readonly RecordCopy[]): Promise<boolean> {
    try {
      await this.#send(chunk);
      return true;
    } catch (error) {
      const isRejected = error instanceof KafkaError && rejectionCodes.has(error.code);
      const [first] = chunk;
      if (isRejected && first !== undefined && chunk.length === 1) {
        return this.#options.onRejected({ partition: first.partition, offset: first.offset, reason: error.message });
      }
      if (this.#options.confirmed === undefined) this.#counts.unconfirmed += chunk.length;
      if (!isRejected) throw error;
    }
    // The error does not name the record.
    for (const copy of chunk) if (!(await this.#copyChunk([copy]))) return false;
    return true;
  }

  async #send(chunk: readonly RecordCopy[]): Promise<void> {
    const { confirmed, source, target } = this.#options;
    this.#producer.setCompression(codecForCopies(chunk));
    if (confirmed === undefined) {
      await this.#producer.send(target, chunk.map(contentOf));
      this.#counts.copied += chunk.length;
      return;
    }
    const positions = (this.#positions ??= await this.#takeOver(confirmed));
    const copied = await this.#producer.transaction(async (transaction) => {
      const missing = chunk.filter(({ partition, offset }) => offset >= (positions[partition]?.offset ?? 0));
      if (missing.length === 0) return 0;
      const ends = new Map(missing.map(({ partition, offset }) => [partition, offset + 1]));
      const offsets = Array.from(ends, ([partition, offset]) => ({ topic: source, partition, offset }));
      await transaction.send(target, missing.map(contentOf));
      await transaction.commitOffsets(confirmed.id, offsets);
      return missing.length;
    });
    this.#counts.copied += copied;
    this.#counts.copiedBefore += chunk.length - copied;
  }
}

const contentOf = ({ key, value, headers }: RecordCopy): Omit<RecordCopy, 'partition' | 'offset'> => ({
  key,
  value,
  headers,
});

function sizeOf({ key, value, headers }: RecordCopy): number {
  const ofHeaders = headers.reduce(
    (sum, [name, one]) => sum + headerOverhead + Buffer.byteLength(name) + (one?.length ?? 0),
    0,
  );
  return recordOverhead + (key?.length ?? 0) + (value?.length ?? 0) + ofHeaders;
}
