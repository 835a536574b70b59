/**
 * The invariants of a queue's locks. Only tests and the simulator check them. A failed assertion stops the node, so in
 * production a client that retries its request would stop one leader after another.
 */
import { assert } from '@tidelog/base';
import { List } from './job-lists.ts';
import { noRow, type JobTable } from './job-table.ts';

interface Worker {
  readonly id: string;
  readonly rows: ReadonlyMap<number, number>;
}

interface Locks {
  readonly workers: ReadonlyMap<string, Worker>;
  readonly locks: ReadonlyMap<number, { readonly worker: Worker; readonly token: number }>;
  readonly memberLocks: ReadonlyMap<number, { readonly row: number }>;
}

/** Throws if a job has several locks, a forgotten worker holds a job, or a lock's row is no longer its job's. */
export function checkLocks(jobs: JobTable, { workers, locks, memberLocks }: Locks): void {
  for (const [row, { worker, token }] of locks) {
    assert(workers.get(worker.id) === worker, () => `the forgotten worker ${worker.id} holds row ${row}`);
    assert(worker.rows.get(token) === row, () => `worker ${worker.id} does not know its lock on row ${row}`);
  }
  const ofWorkers = [...workers.values()].flatMap(({ rows }) => [...rows.values()]);
  const ofMembers = Array.from(memberLocks.values(), ({ row }) => row).filter((row) => row !== noRow);
  const locked = [...ofWorkers, ...ofMembers];
  assert(new Set(locked).size === locked.length, () => `a job has several locks: rows ${locked.join()}`);
  // This fails if the rows got new numbers while a job was locked.
  assert(
    locked.length === jobs.sizeOf(List.ACTIVE) && locked.every((row) => jobs.listOf(row) === List.ACTIVE),
    () => `the locked rows ${locked.join()} are not those of the ${jobs.sizeOf(List.ACTIVE)} active jobs`,
  );
}
