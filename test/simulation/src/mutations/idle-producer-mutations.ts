/** Bugs that are injected on purpose (mutations) into runs with an idle producer on a compacted topic. */
import { PartitionLog, Producers } from '@tidelog/log';
import { wrap, type Mutation } from './mutating.ts';

const settings: Mutation['settings'] = (picked) => ({ ...picked, expiry: true, idleProducer: true, loadClients: 0 });

const gapRejected: Mutation = {
  name: 'a leader rejects a sequence gap that compaction has caused',
  breaks: ['idle producer rejected'],
  faults: [],
  faultMs: 22_000,
  settings,
  apply: () => wrap(Producers.prototype, 'decideGap', () => () => 'outOfOrder' as const),
};

const activeSegmentKept: Mutation = {
  name: 'an idle log does not roll at its compaction deadline',
  breaks: ['compaction deadline missed'],
  faults: [],
  faultMs: 1000,
  settings,
  apply: () => wrap(PartitionLog.prototype, 'rollIfOld', () => () => undefined),
};

export const idleProducerMutations: readonly Mutation[] = [gapRejected, activeSegmentKept];
