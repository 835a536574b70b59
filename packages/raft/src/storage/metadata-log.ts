/**
 * Adapts a PartitionLog for the Raft state machine. It encodes batches and reports when they are written and synced.
 * After a write failure, it drops the appends that were already queued, because their offsets no longer follow the log
 * end offset.
 */
import { assert, type World } from '@tidelog/base';
import type { PartitionLog, ReadOptions, ReadOutcome } from '@tidelog/log';
import type { OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { RaftInput } from '../core/events.ts';
import type { LogBatch } from '../core/log-batch.ts';
import { encodeBatch } from './batch-codec.ts';

export interface MetadataLogOptions {
  readonly world: World;
  readonly log: PartitionLog;
  readonly step: (input: RaftInput) => void;
  /** Called when more records have been written or synced. */
  readonly onProgress: () => void;
  /** Called when the accepted batches from `endOffset` onward are lost. */
  readonly onLost: (endOffset: number) => void;
  /** Called when the log's directory has failed. The log is unusable until the node restarts. */
  readonly onOffline: (error: Error) => void;
}

export interface AppendedBytes {
  readonly sizeInBytes: number;
  readonly timestamp: number;
}

export class MetadataLog {
  readonly #options: MetadataLogOptions;
  readonly #log: PartitionLog;
  /** The required base offset of the next batch: the end of all accepted batches, including unwritten ones. */
  #acceptedEnd: number;
  #appendFailure: string | undefined;

  constructor(options: MetadataLogOptions) {
    this.#options = options;
    this.#log = options.log;
    this.#acceptedEnd = options.log.logEndOffset;
    options.log.observer = {
      onWritten: (endOffset) => this.#onWritten(endOffset),
      onAppended: (endOffset) => this.#onAppended(endOffset),
      onFailed: (error, detail) => this.#onFailed(`${detail} (error ${error})`),
    };
  }

  /** The reason why the last append failed, or undefined if it succeeded. */
  get appendFailure(): string | undefined {
    return this.#appendFailure;
  }

  /** Appends a batch. Returns undefined if the log rejects it or an earlier failure has made it obsolete. */
  append(batch: LogBatch): AppendedBytes | undefined {
    if (batch.baseOffset !== this.#acceptedEnd) return undefined;
    const timestamp = this.#options.world.clock.wall();
    const bytes = encodeBatch(batch, timestamp);
    const outcome = this.#log.append(bytes, { origin: 'raft', leaderEpoch: batch.epoch, wallNow: timestamp });
    assert(
      outcome.kind !== 'duplicate',
      'unexpected duplicate batch in the metadata log, which has no idempotent producers',
    );
    if (outcome.kind === 'rejected') {
      this.#lose(batch.baseOffset, outcome.detail);
      return undefined;
    }
    this.#acceptedEnd = batch.lastOffset + 1;
    return { sizeInBytes: bytes.byteLength, timestamp };
  }

  async truncate(endOffset: number): Promise<void> {
    this.#acceptedEnd = Math.min(this.#acceptedEnd, endOffset);
    await this.#log.truncateTo(endOffset).finally(() => this.#reportIfOffline());
  }

  async restartAt({ offset }: OffsetAndEpoch): Promise<void> {
    this.#acceptedEnd = offset;
    await this.#log.truncateFullyAndStartAt(offset).finally(() => this.#reportIfOffline());
  }

  commit(highWatermark: number): void {
    this.#log.updateHighWatermark(highWatermark);
  }

  read(range: Omit<ReadOptions, 'minOneBatch'>): ReadOutcome | Promise<ReadOutcome> {
    return this.#log.read({ ...range, minOneBatch: true });
  }

  #onWritten(endOffset: number): void {
    this.#options.step({ kind: 'written', endOffset });
    this.#options.onProgress();
  }

  #onAppended(endOffset: number): void {
    this.#appendFailure = undefined;
    this.#options.step({ kind: 'appended', endOffset });
    this.#options.onProgress();
  }

  #onFailed(detail: string): void {
    const { path, logEndOffset } = this.#log;
    this.#lose(logEndOffset, detail, `; free disk space in ${path}`);
  }

  #lose(endOffset: number, detail: string, advice = ''): void {
    this.#acceptedEnd = endOffset;
    if (this.#reportIfOffline()) return;
    this.#appendFailure = detail;
    this.#options.onLost(endOffset);
    this.#options.step({ kind: 'appendFailed', endOffset, detail: detail + advice });
  }

  #reportIfOffline(): boolean {
    const { offline } = this.#log;
    if (offline !== undefined) this.#options.onOffline(offline);
    return offline !== undefined;
  }
}
