import { backoffMs, errorMessage, sleep, TokenBucket, type Logger, type Millis, type World } from '@tidelog/base';
import { change, encodeKey, encodeRecord } from './core/records.ts';
import { fail } from './core/registry-error.ts';
import { RegistryState } from './core/registry-state.ts';
import { FairQueue, type Ticket } from './fair-queue.ts';
import type { RegistryRecord, RegistryStore } from './registry-store.ts';

export type RegistryWorld = Pick<World, 'clock' | 'timers' | 'random'>;

const writeTimeoutMs: Millis = 15_000;
const backoff = { baseMs: 2, maxMs: 200 };
const confirmationsPerSecond = 20;
const tokenBytes = 12;
const maxLoggedKeyLength = 200;
const commitKey = encodeKey(['commit']);

/** The records to append and the result once they are committed. Without `records`, there is nothing to append. */
export interface Proposal<Result> {
  readonly result: Result;
  readonly records?: readonly RegistryRecord[];
}

/** An append whose response was lost. `winner` is the token of the batch that was committed at its offset. */
interface Doubt {
  readonly offset: number;
  winner?: string;
}

/** Keeps the state up to date with the store, and writes to the store with optimistic concurrency control. */
export class RegistryLog {
  readonly state = new RegistryState();
  readonly #store: RegistryStore;
  readonly #world: RegistryWorld;
  readonly #writes = new FairQueue();
  readonly #confirmationRate: TokenBucket;
  /** The confirmation that has not started yet, which further requests can therefore share. */
  #nextConfirmation: Promise<void> | undefined;
  /** The latest append of the running write. */
  #doubt: Doubt | undefined;
  #appliedRecords = 0;
  /** The applied records other than commit records. */
  #appliedChanges = 0;
  #isClosed = false;

  constructor(store: RegistryStore, world: RegistryWorld, logger: Logger) {
    this.#store = store;
    this.#world = world;
    this.#confirmationRate = new TokenBucket({ burstMs: 1000, initialCreditMs: 1000 }, world.clock.monotonic());
    store.subscribe((record) => {
      this.#appliedRecords++;
      if (record.key !== commitKey) this.#appliedChanges++;
      try {
        this.state.apply(record);
      } catch (err) {
        logger.error(
          { err, key: record.key.slice(0, maxLoggedKeyLength) },
          'skipped a malformed record of the schema registry',
        );
      }
      const commit = this.state.lastCommit;
      if (commit !== undefined && commit.offset === this.#doubt?.offset) this.#doubt.winner = commit.token;
    });
  }

  /**
   * Returns the lowest ID that may be allocated. When the store's minimum rises, the counter rises by as much, so that
   * lost IDs are also skipped if an import has moved the counter above that minimum.
   */
  minNextId(): number {
    const min = this.#store.minNextId();
    const skipped = Math.max(0, min - (this.state.lastCommit?.minNextId ?? min));
    return Math.max(min, this.state.highestId + 1 + skipped);
  }

  /** Resolves with the end offset when the state includes every acknowledged write. */
  async sync(): Promise<number> {
    if (this.#isClosed) fail('UNAVAILABLE', 'the schema registry is shutting down');
    try {
      return await this.#store.sync();
    } catch (error) {
      return fail('UNAVAILABLE', `the schema registry cannot read its topic: ${errorMessage(error)}`);
    }
  }

  /** Calls `propose` on the current state and appends its records. It starts again if another writer was faster. */
  write<Result>(ticket: Ticket, propose: (isOverdue: () => boolean) => Promise<Proposal<Result>>): Promise<Result> {
    const deadline = this.#world.clock.monotonic() + writeTimeoutMs;
    const isOverdue = (): boolean => this.#world.clock.monotonic() >= deadline;
    return this.#writes.run(ticket, () => this.#write(() => propose(isOverdue), isOverdue));
  }

  /**
   * Proves that the state includes every write that was acknowledged before this call. `sync` cannot prove it, because
   * an isolated former leader still serves reads. Such a leader cannot commit an append.
   */
  confirm(): Promise<void> {
    return (this.#nextConfirmation ??= this.#confirm());
  }

  close(): void {
    this.#isClosed = true;
  }

  async #confirm(): Promise<void> {
    const { clock } = this.#world;
    await sleep(this.#world, this.#confirmationRate.take(1, confirmationsPerSecond, clock.monotonic()));
    this.#nextConfirmation = undefined;
    await this.write({ principal: '', bytes: 0 }, () => Promise.resolve({ result: undefined, records: [] }));
  }

  async #write<Result>(propose: () => Promise<Proposal<Result>>, isOverdue: () => boolean): Promise<Result> {
    const { random } = this.#world;
    /** The results of the appends at `#doubt.offset` that may have been committed, by token. */
    const unresolved = new Map<string | undefined, Result>();
    let problem = 'other writes took too long';
    let decided: { readonly inputs: string; readonly proposal: PromiseSettledResult<Proposal<Result>> } | undefined;
    for (let attempt = 0; !isOverdue() && !this.#isClosed; attempt++) {
      if (attempt > 0) await sleep(this.#world, backoffMs(attempt, backoff, random));
      const offset = await this.sync().catch((error: unknown) => void (problem = errorMessage(error)));
      if (offset === undefined) continue;
      if (unresolved.size > 0) {
        const winner = this.#doubt?.winner;
        if (unresolved.has(winner)) return unresolved.get(winner) as Result;
        if (winner !== undefined) unresolved.clear();
        // Compaction has removed the token, or the log was truncated. Deciding again could apply the write twice.
        else if (offset !== this.#doubt?.offset) break;
      }
      const applied = this.#appliedRecords;
      const minNextId = this.#store.minNextId();
      // A decision stays valid across confirmations. Otherwise a stream of 404s would starve every slow one.
      const inputs = [this.#appliedChanges, minNextId, this.minNextId()].join();
      if (decided?.inputs !== inputs) decided = { inputs, proposal: (await Promise.allSettled([propose()]))[0] };
      const { proposal } = decided;
      // The records that arrived meanwhile may have invalidated the decision, or be an earlier attempt of this write.
      if (applied !== this.#appliedRecords || minNextId !== this.#store.minNextId()) continue;
      if (proposal.status === 'rejected') throw proposal.reason;
      const { result, records } = proposal.value;
      if (records === undefined) return result;
      const token = random.bytes(tokenBytes).toString('base64url');
      const commit = encodeRecord(
        change(['commit'], { offset, token, highestId: this.minNextId() - 1, minNextId }),
        '',
      );
      if (unresolved.size === 0) this.#doubt = { offset };
      try {
        if (await this.#store.append([...records, commit], offset)) return result;
      } catch (error) {
        problem = errorMessage(error);
        unresolved.set(token, result);
      }
    }
    const outcome = unresolved.size > 0 ? '. The write may still take effect' : '';
    return fail('UNAVAILABLE', `the schema registry cannot write to its topic: ${problem}${outcome}`);
  }
}
