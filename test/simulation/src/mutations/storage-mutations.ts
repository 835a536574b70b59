/**
 * Injected bugs (mutations) that show up only with compaction, expiry, missing index files or crashes between disk
 * operations.
 */
import { ReplicaLogs } from '@tidelog/broker';
import { FetcherCore } from '@tidelog/broker';
import { GroupCore } from '@tidelog/coordinator';
import { LogState } from '@tidelog/log';
import { faultsNamed, redefine, together, wrap, type Mutation } from './mutating.ts';
import { MountedDisk } from '../world/sim-disk.ts';

type Segment = ReturnType<LogState['newSegment']>;

const withCleanedTopics: Mutation['settings'] = (picked) => ({
  ...picked,
  brokers: 3,
  transactions: 'new',
  cleanedTopics: true,
});

/** Calls `mutate` for each segment that is loaded without one of the indexes that its summary lists. */
function onLostIndex(index: 'txnIndex' | 'timeIndex', mutate: (segment: Segment) => void): () => void {
  return wrap(LogState.prototype, 'newSegment', (original) => {
    return function newSegment(this: LogState, ...args) {
      const segment = original.apply(this, args);
      if (segment.sizeInBytes === 0) return segment;
      const { disk } = this.context.world;
      const summary = segment.pathOf('.summary');
      const lost = segment.pathOf(`.${index.toLowerCase()}`);
      const isMissing = disk.stat(summary) !== undefined && disk.stat(lost) === undefined;
      if (isMissing && !disk.readFile(summary).includes(`"${index}":{"size":0,`)) mutate(segment);
      return segment;
    };
  });
}

const lostTransactionIndex: Mutation = {
  name: 'a missing .txnindex is treated as empty',
  breaks: [
    'aborted transaction read',
    'aborted transactions differ from markers',
    'failed commit is visible',
    'consumers read different records',
  ],
  faults: faultsNamed('deleted derived files'),
  settings: (picked) => ({ ...picked, brokers: 3, transactions: 'new', segmentMs: 2000 }),
  apply: () => onLostIndex('txnIndex', ({ transactions }) => void (transactions.add = () => undefined)),
};

const lostTimeIndex: Mutation = {
  name: 'a missing .timeindex is treated as empty',
  breaks: ['wrong offset for timestamp'],
  faults: faultsNamed('deleted derived files'),
  settings: (picked) => ({ ...picked, brokers: 3, derivedFileFaults: true, segmentMs: 2000 }),
  apply: () => onLostIndex('timeIndex', (segment) => void redefine(segment, 'maxTimestamp', () => -1)),
};

/** The follower never receives the tombstones and markers that the leader removed while the follower was down. */
const compactedRecordsSkipped: Mutation = {
  name: 'a returning follower skips the records that were compacted in its absence',
  despite: ['compaction during a scan'],
  breaks: [
    'deleted key reappeared',
    'aborted transaction read',
    'aborted transactions differ from markers',
    'last stable offsets differ',
    'last stable offset stuck',
    'replicas differ',
  ],
  long: true,
  faults: faultsNamed('long outage'),
  settings: withCleanedTopics,
  apply: () =>
    wrap(FetcherCore.prototype, 'step', (original) => {
      return function step(this: typeof FetcherCore.prototype, input, now, out): void {
        original.call(this, input, now, out);
        for (const effect of out) if (effect.type === 'apply') effect.followed.isFullCopy = true;
      };
    }),
};

const offsetsExpireEarly: Mutation = {
  name: 'committed offsets expire after a tenth of their retention time',
  breaks: ['offset expired early'],
  despite: ['expiry by a wrong clock'],
  faults: faultsNamed('clean restart'),
  settings: (picked) => ({ ...picked, brokers: 3, groups: ['consumer'], expiry: true }),
  apply: () =>
    wrap(GroupCore.prototype, 'step', (original) => {
      return function step(this: GroupCore, input, context): void {
        const hasRetention = input.type === 'commitOffsets' && input.retentionTimeMs > 0;
        original.call(this, hasRetention ? { ...input, retentionTimeMs: input.retentionTimeMs / 10 } : input, context);
      };
    }),
};

/**
 * Needs `syncsPerDirectory`, because the bug is harmless on a disk where syncing one directory makes all directories
 * durable.
 */
const wrongDirectorySynced: Mutation = {
  name: "the log syncs its directory's parent instead of its directory",
  breaks: [
    'leader completeness',
    'acknowledged record lost',
    'committed record lost',
    'inconsistent offset',
    'liveness',
  ],
  faults: faultsNamed('cluster-wide power loss'),
  settings: (picked) => ({ ...picked, brokers: 3, flushBeforeAck: true, segmentMs: 2000, syncsPerDirectory: true }),
  apply: () =>
    wrap(MountedDisk.prototype, 'syncDirectory', (original) => {
      return function syncDirectory(this: MountedDisk, path): Promise<void> {
        return original.call(this, path.replace(/\/load-\d+$/, ''));
      };
    }),
};

/**
 * Needs a crash between two disk operations. The swap takes only a few of them, so other faults rarely leave `.swap`
 * files behind. The start marker is hidden with them, and its absence is ignored. Otherwise, the broker would report a
 * lost segment and replicate the partition again, which repairs the damage.
 */
const swapNotCompleted: Mutation = {
  name: 'startup ignores the .swap files of an interrupted compaction',
  breaks: ['committed record lost', 'records deleted unexpectedly', 'replicas differ'],
  faults: faultsNamed('crash at a disk operation'),
  settings: withCleanedTopics,
  apply: () =>
    together(
      wrap(MountedDisk.prototype, 'list', (original) => {
        return function list(this: MountedDisk, directory): string[] {
          const names = original.call(this, directory);
          const kept = names.filter((name) => !name.endsWith('.swap'));
          return kept.length === names.length ? names : kept.filter((name) => !name.startsWith('local-start.'));
        };
      }),
      wrap(LogState.prototype, 'configure', (original) => {
        return function configure(this: LogState, config): void {
          if (this.segments.all.length > 0) this.losses.forgetBelow(this.segments.first.baseOffset);
          original.call(this, config);
        };
      }),
    ),
};

const strayDeleted: Mutation = {
  name: 'a starting broker deletes an unassigned log although it was not replaced',
  breaks: ['needed log deleted'],
  despite: ['replacement in an unseen image'],
  faults: faultsNamed('reassignment', 'long outage', 'clean restart'),
  settings: (settings) => ({ ...settings, brokers: 4 }),
  apply: () =>
    wrap(ReplicaLogs.prototype, 'setStraysAside', (original) => {
      return function setStraysAside(this: ReplicaLogs, image) {
        const lostBrokers = [...image.cluster.brokers.keys()];
        original.call(this, { ...image, balancer: { ...image.balancer, lostBrokers } });
      };
    }),
};

export const storageMutations: readonly Mutation[] = [
  lostTransactionIndex,
  lostTimeIndex,
  compactedRecordsSkipped,
  offsetsExpireEarly,
  wrongDirectorySynced,
  swapNotCompleted,
  strayDeleted,
];
