/** A test fixture: the state machine of a queue with an in-memory log. */
import { Chunks, must, SeededRandom } from '@tidelog/base';
import {
  buildBatch,
  encodeJobHeader,
  jobHeaderName,
  jobHeaderOf,
  maxSizeOfRecord,
  recordCursor,
  type JobReport,
} from '@tidelog/protocol';
import type { JobView } from '../core/job-lists.ts';
import { QueueCore, type AcquiredJob, type AcquireRequest, type QueueStatus } from '../core/queue-core.ts';
import { Decision, type JobRecord } from '../core/queue-records.ts';

export const lockMs = 30_000;
const owner = { principal: '', clientId: '', remoteAddress: '', listenerName: '' };
export const jobOf = (id: string): JobRecord => ({
  key: Buffer.from(id),
  value: Buffer.from('1'),
  timestamp: 0,
  headers: [],
});

export class Scenario {
  readonly #log: JobRecord[] = [];
  readonly #random = new SeededRandom(1);
  #nextToken = 0;
  maxLocks = Infinity;
  hasFreeMemory = true;
  unreservedDiskBytes = Infinity;
  isDiskFull = false;
  readonly #limits = {
    maxLocks: () => this.maxLocks,
    hasFreeMemory: () => this.hasFreeMemory,
    unreservedDiskBytes: () => this.unreservedDiskBytes,
    isDiskFull: () => this.isDiskFull,
  };
  core = new QueueCore(1, this.#limits);
  now = 0;
  throttleMs = 0;

  constructor(...ids: string[]) {
    for (const id of ids) this.decide((decision) => this.core.add(jobOf(id), decision));
  }

  decide<Result>(decide: (decision: Decision) => Result): Result {
    const decision = new Decision(this.#log.length, this.now, this.now);
    const result = decide(decision);
    this.core.checkInvariants();
    for (const record of decision.batches.flat()) this.#log.push({ headers: [], ...record } as JobRecord);
    return result;
  }

  fetch(fields: Partial<AcquireRequest> = {}): AcquiredJob[] {
    const nextToken = (this.#nextToken += 10);
    const request = {
      workerId: 'w',
      lockMs,
      nextToken,
      maxJobs: 10,
      held: [],
      outcomes: [],
      ...fields,
    };
    this.decide((decision) => this.core.report(request, decision));
    return this.decide((decision) => this.core.acquire(request, Infinity, decision));
  }

  /** Runs the next job. */
  finish(outcome: number, details: Partial<JobReport> = {}): void {
    const { token } = must(this.fetch({ maxJobs: 1 })[0]);
    this.fetch({ maxJobs: 0, held: [token], outcomes: [{ token, outcome, ...details }] });
  }

  replace(id: string, delayMs = 0): void {
    const headers = [{ key: Buffer.from(jobHeaderName), value: encodeJobHeader({ ...jobHeaderOf([]), delayMs }) }];
    this.decide((decision) => this.core.replace({ ...jobOf(id), headers }, decision));
  }

  get(id: string): JobView | undefined {
    return this.core.get(Buffer.from(id));
  }

  get log(): readonly JobRecord[] {
    return this.#log;
  }

  get logBytes(): number {
    return this.#log.reduce((sum, record) => sum + maxSizeOfRecord(record), 0);
  }

  wait(ms: number): void {
    this.now += ms;
    this.decide((decision) => this.core.applyRetention(decision));
    this.decide((decision) => this.core.expireLocks(decision, this.#random));
    const wait = this.throttleMs > 0 ? { cause: 'quota', delayMs: this.throttleMs } : undefined;
    this.decide((decision) => this.core.fireSchedules(decision, () => wait));
  }

  /** Replays the log on a new leader. */
  failOver({ isCompacted = true } = {}): void {
    this.core = new QueueCore(2, this.#limits);
    const latest = new Map(this.#log.map((record) => [String(record.key), record]));
    for (const [offset, record] of this.#log.entries()) {
      const isLatest = latest.get(String(record.key)) === record;
      const cursor = recordCursor(Chunks.of(buildBatch({ baseOffset: offset, records: [record] })));
      const isKept = !isCompacted || (isLatest && record.value !== null);
      if (isKept && cursor.next()) this.core.replay(cursor, this.now);
    }
    this.core.restartLocks(this.now);
    this.core.checkInvariants();
  }

  schedule(cron: string, timeZone: string): void {
    const template = buildBatch({ records: [jobOf('s')] });
    const definition = { id: 's', cron, timeZone, everyMs: 0, template, ...owner };
    this.decide((decision) => this.core.schedules.declare(definition, decision));
  }

  get status(): QueueStatus {
    return this.core.status(this.now);
  }
}
