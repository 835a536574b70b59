/**
 * Bugs that are injected on purpose (mutations) into runs with retention. They show that the invariant checks still
 * detect real bugs even though they allow deleted records to be missing.
 */
import type { Replica } from '@tidelog/broker';
import { LogState, PartitionLog, Producers } from '@tidelog/log';
import { faultsNamed, onceSeen, redefine, wrap, type Mutation } from './mutating.ts';

const settings: Mutation['settings'] = (picked) => ({
  ...picked,
  brokers: 3,
  segmentMs: 2000,
  retentionBytes: 10_000,
});

const retainsTooLittle: Mutation = {
  name: 'retention keeps 10 % less than retention.bytes',
  breaks: ['records deleted unexpectedly', 'committed record lost'],
  despite: ['deleted record'],
  faults: faultsNamed('kill'),
  settings,
  apply: () =>
    wrap(PartitionLog.prototype, 'reconfigure', (original) => {
      return function reconfigure(this: PartitionLog, config): void {
        const { retentionBytes } = config;
        original.call(this, retentionBytes > 0 ? { ...config, retentionBytes: retentionBytes * 0.9 } : config);
      };
    }),
};

const retriesNotRecognized: Mutation = {
  name: 'the leader does not recognize a retried batch',
  breaks: ['duplicate', 'acknowledged record lost'],
  despite: ['retry of a deleted batch', 'sequence error from a deposed leader'],
  faults: faultsNamed('lost responses', 'isolation'),
  settings,
  apply: () => wrap(Producers.prototype, 'duplicateOf', () => () => undefined),
};

const staleProducerState: Mutation = {
  name: 'the producer state stops advancing once records are deleted',
  breaks: ['acknowledged record lost'],
  despite: ['rewound sequence'],
  faults: [],
  settings,
  apply: ({ deletedRecords }) =>
    wrap(Producers.prototype, 'onBatch', (original) => {
      return function onBatch(this: Producers, header, firstOffset): void {
        if (deletedRecords.endOf('load-0') === 0) original.call(this, header, firstOffset);
      };
    }),
};

const epochsDiscarded: Mutation = {
  name: 'retention discards the leader epochs of the remaining records',
  breaks: ['epoch checkpoint differs from batches'],
  despite: ['epoch of a deleted record'],
  faults: [],
  settings,
  apply: () =>
    wrap(PartitionLog.prototype, 'epochAt', (original) => {
      return function epochAt(this: PartitionLog, offset): number {
        return this.logStartOffset > 0 ? -1 : original.call(this, offset);
      };
    }),
};

const earlierDeletionIgnored: Mutation = {
  name: 'a new leader ignores the deletions of earlier leaders',
  breaks: ['deleted records returned'],
  faults: faultsNamed('record deletion', 'cluster-wide power loss'),
  faultMs: 20_000,
  settings: (picked) => ({
    ...picked,
    brokers: 3,
    flushBeforeAck: true,
    operatorFaults: true,
    // A checkpoint of the log start offset would hide the bug.
    overrides: { ...picked.overrides, 'replica.high.watermark.checkpoint.interval.ms': '60000' },
  }),
  apply: (cluster) =>
    onceSeen(
      cluster,
      (replica) => Object.getPrototypeOf(replica) as Replica,
      (prototype) =>
        wrap(prototype, 'applyDeletion', (original) => {
          return function applyDeletion(this: Replica, deletion): void {
            if (deletion.leaderEpoch === this.leaderEpoch) original.call(this, deletion);
          };
        }),
    ),
};

const mergesAllSegments: Mutation = {
  name: 'the cleaner merges new records into a segment that must expire',
  breaks: ['liveness'],
  faults: [],
  faultMs: 1000,
  settings: (picked) => ({
    ...picked,
    expiringProducer: true,
    loadClients: 0,
    overrides: { ...picked.overrides, 'log.cleaner.backoff.ms': '1000', 'log.initial.task.delay.ms': '0' },
  }),
  apply: () =>
    redefine(LogState.prototype, 'segmentConfig', function segmentConfig(this: LogState) {
      return { ...this.config, retentionMs: -1 };
    }),
};

export const retentionMutations: readonly Mutation[] = [
  retainsTooLittle,
  retriesNotRecognized,
  staleProducerState,
  epochsDiscarded,
  earlierDeletionIgnored,
  mergesAllSegments,
];
