/** The metrics of share-partitions and share sessions on their leader. */
import type { Counter, Histogram, Labels, Metrics, TopicPartition } from '@tidelog/base';
import type { Acknowledgement } from './core/acknowledgements.ts';
import { lengthOf } from './core/range-list.ts';

/** The state of a share-partition that is loaded on its leader. The counts are numbers of records. */
export interface SharePartitionStats extends TopicPartition {
  readonly groupId: string;
  readonly startOffset: number;
  /** Locked by a member. */
  readonly acquired: number;
  /** Backing off. */
  readonly waiting: number;
  /** Not yet written to the dead-letter topic. */
  readonly archiving: number;
  /** True if so many records are waiting or archiving that the leader has stopped reading later records. */
  readonly isReadAheadStopped: boolean;
  /** Locks that have expired since the share-partition was loaded. */
  readonly lockTimeouts: number;
  /** The reason why the last write to the dead-letter topic failed, or undefined if it succeeded. */
  readonly deadLetterError: string | undefined;
}

export interface ShareMetricSources {
  readonly stats: () => Iterable<SharePartitionStats>;
}

/** Indexed by `AcknowledgeType`. */
const acknowledgeTypeLabels = ['Gap', 'Accept', 'Release', 'Reject', 'Renew'].map((acktype) => ({ acktype }));

const partitionGauges: readonly (readonly [name: string, help: string, read: (of: SharePartitionStats) => number])[] = [
  ['tidelog_share_partition_acquired_records', 'Records that members have locked.', (of) => of.acquired],
  ['tidelog_share_partition_waiting_records', 'Records that are backing off.', (of) => of.waiting],
  ['tidelog_share_partition_archiving_records', 'Records whose dead letter is not written yet.', (of) => of.archiving],
  [
    'tidelog_share_partition_read_ahead_stopped',
    '1 if the leader delivers no later records because too many are waiting or archiving.',
    (of) => Number(of.isReadAheadStopped),
  ],
  [
    'kafka_server_sharepartitionmetrics_inflightmessagecount',
    'Records that are acquired, waiting or archiving.',
    (of) => of.acquired + of.waiting + of.archiving,
  ],
];

export class ShareMetrics {
  readonly loadTimeMs: Histogram;
  readonly deadLetters: Counter;
  readonly deadLetterFailures: Counter;
  readonly deadLettersWithoutRecord: Counter;
  readonly #acknowledged = acknowledgeTypeLabels.map(() => 0);

  constructor(metrics: Metrics, sources: ShareMetricSources) {
    const labels = ['group', 'topic', 'partition'];
    const series = (read: (of: SharePartitionStats) => number): (readonly [Labels, number])[] =>
      Array.from(sources.stats(), (of) => [
        { group: of.groupId, topic: of.topic, partition: String(of.partition) },
        read(of),
      ]);
    for (const [name, help, read] of partitionGauges) metrics.gaugeOf({ name, help, labels }, () => series(read));
    metrics.counterOf(
      {
        name: 'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
        help: 'Record locks that expired before the member acknowledged the record.',
        labels,
      },
      () => series((of) => of.lockTimeouts),
    );
    metrics.counterOf(
      {
        name: 'kafka_server_sharegroupmetrics_recordacknowledgements_total',
        help: 'Records that members of share groups have acknowledged, by acknowledge type.',
        labels: ['acktype'],
      },
      () => acknowledgeTypeLabels.map((label, type) => [label, this.#acknowledged[type] ?? 0]),
    );
    this.loadTimeMs = metrics.histogram({
      name: 'kafka_server_sharegroupmetrics_partitionloadtimems',
      help: 'Time to load the state of a share-partition from the share coordinator.',
    });
    this.deadLetters = metrics.counter({
      name: 'tidelog_share_dead_letters_total',
      help: 'Records written to dead-letter topics.',
    });
    this.deadLetterFailures = metrics.counter({
      name: 'tidelog_share_dead_letter_failures_total',
      help: 'Failed attempts to write to a dead-letter topic. The leader retries them.',
    });
    this.deadLettersWithoutRecord = metrics.counter({
      name: 'tidelog_share_dead_letters_without_record_total',
      help: 'Dead letters that lack a copy of the record because it was deleted or unreadable.',
    });
  }

  onAcknowledged(acknowledgements: readonly Acknowledgement[]): void {
    for (const range of acknowledgements) {
      this.#acknowledged[range.type] = (this.#acknowledged[range.type] ?? 0) + lengthOf(range);
    }
  }
}
