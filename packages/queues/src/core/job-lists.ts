/** Maps the states of jobs to the lists of a `JobTable`, and queries those lists. Nothing here changes a job. */
import type { Millis, Steps } from '@tidelog/base';
import { jobStates, type finishedJobStates } from '@tidelog/protocol';
import { noRow, type JobTable } from './job-table.ts';
import { keyPrefixes } from './queue-records.ts';

export type JobState = (typeof jobStates)[number];
export type FinishedState = (typeof finishedJobStates)[number];

export const isFinished = (state: string): state is FinishedState => state === 'dead' || state === 'completed';

export interface JobView {
  readonly id: Buffer;
  readonly state: JobState;
  readonly offset: number;
  readonly stateOffset: number;
  readonly time: Millis;
  readonly attempt: number;
  readonly interruptions: number;
  /** An upper bound on the size of the job's record. */
  readonly maxBytes: number;
}

/** The jobs in a state that have no record at or after an offset. */
export interface UnchangedJobs {
  readonly state: JobState;
  readonly endOffset: number;
}

/** Lists 1 to 5 hold the waiting jobs of each priority. The others follow in the order of `jobStates`. */
export const List = { DELAYED: 6, ACTIVE: 7, DEAD: 8, COMPLETED: 9 } as const;
export const listsOf: Record<JobState, readonly number[]> = {
  waiting: [1, 2, 3, 4, 5],
  delayed: [List.DELAYED],
  active: [List.ACTIVE],
  dead: [List.DEAD],
  completed: [List.COMPLETED],
};

/** This limit keeps one step of a scan from blocking the event loop. */
const maxScannedPerStep = 4096;

export function firstOf(jobs: JobTable, lists: readonly number[]): number {
  for (const list of lists) if (jobs.sizeOf(list) > 0) return jobs.first(list);
  return noRow;
}

export function firstTimeOf(jobs: JobTable, list: number): Millis {
  return jobs.sizeOf(list) === 0 ? Infinity : jobs.timeOf(jobs.first(list));
}

export function countOf(jobs: JobTable, lists: readonly number[]): number {
  return lists.reduce((sum, list) => sum + jobs.sizeOf(list), 0);
}

export function viewOf(jobs: JobTable, row: number): JobView {
  return {
    id: jobs.idOf(row, keyPrefixes.job),
    state: jobStates[jobs.listOf(row) - List.DELAYED + 1] ?? 'waiting',
    offset: jobs.offsetOf(row),
    stateOffset: jobs.stateOffset.get(row),
    time: jobs.timeOf(row),
    attempt: jobs.attempt.get(row),
    interruptions: jobs.interruptions.get(row),
    maxBytes: 1 << jobs.sizeBits.get(row),
  };
}

export type JobPosition = Pick<JobView, 'time' | 'offset'>;

/** Returns the first jobs of a state after a position. Finished jobs come newest first, and others oldest first. */
export function pageOf(jobs: JobTable, state: JobState, limit: number, after?: JobPosition): JobView[] {
  const sign = isFinished(state) ? -1 : 1;
  const { time, offset } = after ?? { time: -sign * Infinity, offset: 0 };
  const compare = (row: number): number => jobs.timeOf(row) - time || jobs.offsetOf(row) - offset;
  const views = listsOf[state].flatMap((list) => {
    const rows = jobs.rowsOf(list);
    const following = sign > 0 ? rows.from((row) => compare(row) <= 0) : rows.before((row) => compare(row) < 0);
    return Array.from(following.take(limit), (row) => viewOf(jobs, row));
  });
  return views.sort((one, other) => sign * (one.time - other.time || one.offset - other.offset)).slice(0, limit);
}

export function isUnchanged(jobs: JobTable, row: number, { state, endOffset }: UnchangedJobs): boolean {
  return (
    listsOf[state].includes(jobs.listOf(row)) && Math.max(jobs.offsetOf(row), jobs.stateOffset.get(row)) < endOffset
  );
}

/** Scans a queue's jobs in steps. A scan starts again if the queue has replaced its table between two steps. */
export class JobScanner {
  readonly #table: () => JobTable;
  /** Where `findUnchanged` continues, so that a purge does not scan the rows again that it has freed. */
  #scannedRow = 0;

  constructor(table: () => JobTable) {
    this.#table = table;
  }

  /** Scans the rows for jobs that match. The queue may change whenever the generator yields. */
  *findUnchanged(filter: UnchangedJobs, limit: number): Steps<Buffer[]> {
    const ids: Buffer[] = [];
    const jobs = this.#table();
    const rows = jobs.lastRow;
    let row = this.#scannedRow;
    for (let left = rows; left > 0 && ids.length < limit && countOf(jobs, listsOf[filter.state]) > 0; left--) {
      if (left % maxScannedPerStep === 0) yield;
      if (this.#table() !== jobs) return yield* this.findUnchanged(filter, limit);
      row = row < rows ? row + 1 : 1;
      if (isUnchanged(jobs, row, filter)) ids.push(jobs.idOf(row, keyPrefixes.job));
    }
    this.#scannedRow = row;
    return ids;
  }
}
