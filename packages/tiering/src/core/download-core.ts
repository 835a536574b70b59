/**
 * The state machine of one elected replica's download. `LeaderDownloads` performs the I/O of each phase, and begins
 * every attempt with `onEntry`.
 *
 *   restart ──onRestarted──▶ append ──onAppended──▶ the replica leads
 *      ▲                       │
 *      └────────onEntry────────┘  if the log is no prefix of the backup
 *
 * The phase `stop` ends only with the download, when `topics accept-loss` starts a new leader epoch.
 */
import { assert, offsetsTopic, transactionTopic } from '@tidelog/base';
import type { RemoteTopicImage } from '@tidelog/metadata';
import type { CheckpointEntry } from '@tidelog/remote';
import {
  isPrefix,
  planDiscard,
  type DiscardPlan,
  type DownloadCause,
  type DownloadPhase,
  type DownloadPlan,
  type LogFacts,
} from './download-plan.ts';

type Backup = Pick<RemoteTopicImage, 'originEpoch' | 'discardedOffsets'> | undefined;

/**
 * - `none`: the checkpoint has the outcomes of the open transactions.
 * - `abort`: the checkpoint has them, but the coordinators abort the ongoing ones, which may have lost records here.
 * - `resolve`: the coordinators abort the ongoing ones, and report the outcomes of the others.
 */
export type CoordinatorRequest = 'none' | 'abort' | 'resolve';

/** What remains to do once the log has the backup's records, in the order of the fields. */
export interface FinishPlan {
  /** The leader epoch of the added batches. */
  readonly leaderEpoch: number;
  /** `endUnlisted` ignores the checkpoint's list, because the discarded offsets after it can contain markers. */
  readonly transactions: 'keepOpen' | 'endAsListed' | 'endUnlisted';
  /** The discarded records are gone, but group offsets can still refer to them. */
  readonly padTo: number;
  readonly coordinatorState: 'keep' | 'retireProducers' | 'rewindOffsets';
  /** The bucket has these records, so they are committed even before a follower has them. */
  readonly commitsUpTo: 'backupEnd' | 'logEnd';
}

export class DownloadCore {
  readonly #log: LogFacts;
  readonly #leaderEpoch: number;
  readonly #election: DownloadPlan['election'];
  #cause: DownloadCause;
  #phase: DownloadPhase;
  /** True once the log is known to have lost its end. Its length stops showing that when transactions are ended. */
  #hasGoneBack: boolean;

  constructor(log: LogFacts, leaderEpoch: number, { cause, phase, election }: DownloadPlan) {
    this.#log = log;
    this.#leaderEpoch = leaderEpoch;
    this.#election = election;
    this.#cause = cause;
    this.#phase = phase;
    this.#hasGoneBack = log.tier.markers.lostEnd;
  }

  get phase(): DownloadPhase['kind'] {
    return this.#phase.kind;
  }

  get isRestore(): boolean {
    return this.#cause === 'restore' || this.#cause === 'unfinishedRestore';
  }

  /** True if the log needs the marker `lost-end` before it changes. A restore is recognized by its leader epochs. */
  get needsMarker(): boolean {
    return this.#cause === 'lostEnd' && this.phase !== 'stop';
  }

  get #lacksRecords(): boolean {
    return this.#cause === 'lostEnd' || this.#cause === 'restore';
  }

  /** Takes the partition's entry in the newest backup checkpoint. */
  onEntry(entry: CheckpointEntry, backup: Backup): void {
    // The origin can outlast the restore. The coordinators decide the transactions that have begun since then.
    if (this.isRestore && entry.lastEpoch > (backup?.originEpoch ?? Infinity))
      this.#cause = this.#cause === 'restore' ? 'lostEnd' : 'finishedRestore';
    if (this.phase === 'append' && this.#lacksRecords && !isPrefix(this.#log, entry))
      this.#phase = { kind: 'restart', reason: 'mismatch' };
  }

  planCoordinatorRequest(backup: Backup): CoordinatorRequest {
    if (this.#log.topic === transactionTopic) return 'none';
    if (this.#cause === 'lostEnd') return 'resolve';
    // No transaction can have written to a restored partition before its first leader.
    const isFirstLeader = this.#leaderEpoch <= (backup?.originEpoch ?? 0) + 1;
    return this.#cause === 'restore' && !isFirstLeader ? 'abort' : 'none';
  }

  planDiscard(entry: CheckpointEntry): DiscardPlan {
    assert(this.#phase.kind === 'restart', 'only a restart discards records');
    return planDiscard(this.#log, entry, { reason: this.#phase.reason, election: this.#election });
  }

  onRestarted(): void {
    assert(this.phase === 'restart', 'the log was restarted in the wrong phase');
    this.#phase = { kind: 'append' };
  }

  /** Call it once the log reaches the entry's end offset. After a failure, the next plan repeats the same work. */
  onAppended(entry: CheckpointEntry, backup: Backup): FinishPlan {
    assert(this.phase === 'append', 'a download can finish only after its restart');
    const { topic, partition, latestEpoch, nextOffset } = this.#log;
    const { originEpoch = -1, discardedOffsets = [] } = backup ?? {};
    const padTo = discardedOffsets[partition] ?? 0;
    const endsRestore = this.isRestore && latestEpoch <= originEpoch;
    this.#hasGoneBack = this.#lacksRecords && (this.#hasGoneBack || nextOffset === entry.endOffset);

    let transactions: FinishPlan['transactions'] = endsRestore || this.#hasGoneBack ? 'endAsListed' : 'keepOpen';
    if (this.#lacksRecords && entry.endOffset < padTo) transactions = 'endUnlisted';
    let coordinatorState: FinishPlan['coordinatorState'] = 'keep';
    if (topic === transactionTopic && this.#hasGoneBack) coordinatorState = 'retireProducers';
    if (topic === offsetsTopic && endsRestore) coordinatorState = 'rewindOffsets';
    return {
      // With the origin's epoch, the log still counts as unfinished after a crash, so these steps are repeated.
      leaderEpoch: endsRestore ? originEpoch : this.#leaderEpoch,
      transactions,
      padTo,
      coordinatorState,
      commitsUpTo: endsRestore ? 'logEnd' : 'backupEnd',
    };
  }
}
