/** Reports the progress and the problems of a running mirror: in its log, and in the journal for `status`. */
import { counted, sumOf } from '@tidelog/base';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, ProblemFilter, type Problem } from './core/problems.ts';
import type { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';

/** The journal stores the problems in one record. */
const maxSavedProblems = 500;

export class Reporter {
  readonly #options: MirrorOptions;
  readonly #journal: Journal;
  readonly #filter = new ProblemFilter();
  /** The last reason that was logged for each subject that has a problem. */
  #logged = new Map<string, string>();

  constructor(options: MirrorOptions, journal: Journal) {
    this.#options = options;
    this.#journal = journal;
  }

  report(partitions: readonly MirroredPartition[], taskProblems: readonly Problem[]): void {
    const { source, onProgress } = this.#options;
    const current = [...taskProblems, ...partitions.flatMap(({ problem }) => problem ?? [])];
    const lasting = this.#filter.update(current, source.cluster.world.clock.monotonic());
    const hasChanged = this.#logChanges(lasting);
    this.#journal.set('problems', lasting.slice(0, maxSavedProblems));
    // The next heartbeat repeats this write, and reports its failure.
    if (hasChanged) this.#journal.save().catch(() => undefined);
    onProgress?.(describeProgress(partitions, current));
  }

  /** Logs the problems that have begun or ended, and returns true if there are any. */
  #logChanges(problems: readonly Problem[]): boolean {
    const { logger } = this.#options;
    const previous = this.#logged;
    this.#logged = new Map(problems.map(({ subject, reason }) => [subject, reason]));

    const begun = problems.filter(({ subject, reason }) => previous.get(subject) !== reason);
    for (const line of describeProblems(begun)) logger.warn({}, line);

    const ended = [...previous.keys()].filter((subject) => !this.#logged.has(subject));
    const recoveries = ended.map((subject) => ({ subject, reason: 'recovered' }));
    for (const line of describeProblems(recoveries)) logger.info({}, line);
    return begun.length > 0 || ended.length > 0;
  }
}

function describeProgress(partitions: readonly MirroredPartition[], problems: readonly Problem[]): string {
  const copying = partitions.filter(({ isCopying }) => isCopying);
  const cutOver = partitions.filter(({ isCutOver }) => isCutOver);
  const records = sumOf(copying, ({ acknowledgedRecords }) => acknowledgedRecords);
  const lag = sumOf(copying, (partition) => partition.lag);
  const state = problems.length > 0 ? counted(problems.length, 'problem') : `lag ${lag}`;
  const text = `Copying ${counted(copying.length, 'partition')}: ${counted(records, 'record')}, ${state}`;
  return cutOver.length > 0 ? `${text}; ${cutOver.length} cut over` : text;
}
