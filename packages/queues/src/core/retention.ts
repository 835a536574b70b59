/** The bounds on the completed and dead jobs of one queue. */
import type { Millis } from '@tidelog/base';
import { finishedJobStates, type ValueOf } from '@tidelog/protocol';
import { countOf, firstOf, isFinished, listsOf, type FinishedState } from './job-lists.ts';
import { noRow, type JobTable } from './job-table.ts';
import { decodeValue, keyPrefixes, RetentionValue, type Decision } from './queue-records.ts';

type Bounds = ValueOf<typeof RetentionValue>;

export const unlimited = -1;

export class Retention {
  readonly #bounds: Record<FinishedState, Bounds> = {
    completed: { count: 0, ageMs: unlimited },
    dead: { count: unlimited, ageMs: unlimited },
  };

  get bounds(): Readonly<Record<FinishedState, Bounds>> {
    return { ...this.#bounds };
  }

  get keepsCompleted(): boolean {
    return this.#bounds.completed.count !== 0;
  }

  replay(state: string, value: Buffer): void {
    if (isFinished(state)) this.#bounds[state] = decodeValue(RetentionValue, value);
  }

  set(state: FinishedState, bounds: Bounds, decision: Decision): void {
    this.#bounds[state] = bounds;
    const key = Buffer.concat([keyPrefixes.retention, Buffer.from(state)]);
    decision.write(decision.record(key, RetentionValue.encode(bounds, 0)));
  }

  /** Returns the row of the oldest job in a state that exceeds its bounds, or `noRow`. */
  firstExpired(jobs: JobTable, wall: Millis): number {
    for (const state of finishedJobStates) {
      const { count, ageMs } = this.#bounds[state];
      const row = firstOf(jobs, listsOf[state]);
      if (count >= 0 && countOf(jobs, listsOf[state]) > count) return row;
      if (ageMs >= 0 && row !== noRow && wall - jobs.timeOf(row) >= ageMs) return row;
    }
    return noRow;
  }
}
