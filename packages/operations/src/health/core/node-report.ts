/**
 * The observations of one node, which are the input of the health model. A broker returns its report as JSON in a
 * DescribeNode response, so nodes of different versions read each other's reports: add only optional fields.
 *
 * All durations are in milliseconds. They are lower bounds, because a node measures them from its first observation.
 */
import type { Finding } from '../../views/health.ts';
import type { RemoteStorageSummary } from '../../views/remote-storage.ts';
import type { Address, ProbeResult } from './probe.ts';

export interface NodeReport {
  readonly nodeId: number;
  /** The value of `health.stall.ms`. */
  readonly stallMs: number;
  /** The users that the node authenticates as. `isConfigured` is true if its configuration also defines the user. */
  readonly nodeUsers?: readonly { readonly name: string; readonly isConfigured: boolean }[] | undefined;
  /** Absent on a node without the broker role. */
  readonly progress?: ProgressDelays | undefined;
  /** The value of `self.healing.timeout.ms`. */
  readonly healingTimeoutMs: number;
  /** The broker's lifecycle state. Absent on a node without the broker role. */
  readonly brokerState?: string | undefined;
  /** The quorum leader that the node follows or is, or -1. */
  readonly leaderId: number;
  /** The time for which the node has had no contact with a quorum leader. */
  readonly leaderlessMs?: number;
  readonly voters: readonly Peer[];
  /** The voters that have not replicated the metadata log for a while. Only the quorum leader reports them. */
  readonly laggingVoters?: readonly LaggingVoter[] | undefined;
  /** The registered brokers at their inter-broker addresses. */
  readonly brokers: readonly BrokerPeer[];
  readonly metadata: MetadataSummary;
  readonly directories: readonly DirectoryReport[];
  /** Absent if the node can read and write its metadata log and Raft state. */
  readonly metadataDisk?: MetadataDiskFault | undefined;
  /** Absent just after the start, and for a node that shares its process. */
  readonly cpu?: CpuReport | undefined;
  /** The local replicas whose log is corrupt, has lost a segment, or cannot be opened in an online directory. */
  readonly corruptReplicas: readonly string[];
  /** The local replicas whose records outlive retention.ms because of a future timestamp. */
  readonly blockedRetentions?: readonly BlockedRetention[] | undefined;
  readonly reassignments: readonly ReassignmentReport[];
  /** The lower of the broker's leader and follower replication throttles in bytes per second, if one is set. */
  readonly replicationThrottle?: number | undefined;
  /** The open transactions that this broker coordinates, oldest first. */
  readonly transactions: readonly TransactionReport[];
  /** The partitions of __transaction_state that `transactions` covers, and the total number of partitions. */
  readonly transactionShards?: { readonly loaded: readonly number[]; readonly total: number } | undefined;
  /** The partitions that this broker leads and whose last stable offset an open transaction blocks, oldest first. */
  readonly heldPartitions: readonly HeldPartition[];
  /** The groups that this broker coordinates and that have lag, lack a commit or are rebalancing. */
  readonly groups: readonly GroupReport[];
  /** The share-partitions that this broker leads and that cannot write their dead letters. */
  readonly sharePartitions?: readonly SharePartitionReport[] | undefined;
  /** The share groups that this broker coordinates and that have lag but no members. */
  readonly unattendedShareGroups?: readonly UnattendedShareGroup[] | undefined;
  /** The job queues that this broker leads and that are not loaded, or have waiting jobs and are not paused. */
  readonly queues?: readonly QueueReport[] | undefined;
  readonly throttledClients: readonly ThrottledClient[];
  /** The brokers that restarted without a controlled shutdown in the last hour, once for each restart. */
  readonly crashedBrokers?: readonly number[];
  /** The requests to an identity provider whose failure prevents authentication. */
  readonly providerFailures?: readonly { readonly message: string; readonly isBetweenNodes: boolean }[];
  /** The certificates that are due for renewal. */
  readonly certificates: readonly Readonly<{ listener: string; subject?: string; expiresInMs: number }>[];
  /** The limits that are nearly or fully used. */
  readonly limits?: readonly LimitReport[] | undefined;
  readonly skipped?: readonly SkippedReport[] | undefined;
  readonly recentLog: readonly LogEntry[];
  /** Absent if the node has no bucket. */
  readonly remote?: RemoteReport | undefined;
  /** The node's own diagnosis, for a reader of another version that does not know all of its causes. */
  readonly findings?: readonly Finding[];
}

/** The part of a report that nodes also send to each other, because clients cannot query every node. */
export type DiskReport = Pick<NodeReport, 'directories' | 'metadataDisk' | 'laggingVoters' | 'cpu'>;

export interface CpuReport {
  /** The use during the last `health.stall.ms`. Absent until the node has been ready for that long. */
  readonly sustained?: CpuUsage | undefined;
  /** The use during the last few seconds. */
  readonly recent: CpuUsage;
  /** The part of those seconds, from 0 to 1, for which the event loop was ready to run but had no CPU. */
  readonly waitingShare: number;
}

export interface CpuUsage {
  /** The used part of the limit, from 0 to about 1. */
  readonly share: number;
  /** The limit, if it is the quota of a cgroup. Otherwise it is the one core that the event loop can use. */
  readonly quotaCores?: number | undefined;
}

export interface LaggingVoter {
  readonly id: number;
  readonly directoryId: string;
  /** Set if the node runs as an observer, because it has a new disk. */
  readonly newDirectoryId?: string | undefined;
  /** The name of the controller listener. */
  readonly listener: string;
}

/** The replication delays on a broker. Each list starts with the longest delay. */
export interface ProgressDelays {
  /** The partitions that the broker leads and that have uncommitted records, with the age of the oldest. */
  readonly commits: readonly PartitionDelay[];
  /** The partitions that the broker leads and that an ISR member has not fetched in the current leader epoch. */
  readonly firstFetches: readonly PartitionDelay[];
  /** The partitions that the broker leads according to the metadata, but whose requests it rejects. */
  readonly inactiveLeaders?: readonly PartitionDelay[];
  /** True if the broker's event loop keeps stalling. */
  readonly eventLoopStalled?: boolean;
  /** The leaders whose responses to the broker's replica fetches are overdue. */
  readonly responses: readonly { readonly leaderId: number; readonly delayMs: number }[];
}

export interface PartitionDelay {
  readonly partition: string;
  readonly delayMs: number;
  /** The ISR members that the partition waits for. This includes the leader if it waits for its own disk. */
  readonly awaited: readonly number[];
}

/** The state of the bucket as the node sees it. The other values cover the partitions that the node leads. */
export interface RemoteReport extends RemoteStorageSummary {
  /** The last error, if the node's requests fail. */
  readonly error?: string | undefined;
  /** The value of `remote.tail.interval.ms`. */
  readonly tailIntervalMs: number;
  /** The earliest wall-clock time that a restore can choose. Only the active controller reports it. */
  readonly restorableFrom?: number | undefined;
  /** The number of unrepaired objects and of partitions with a gap in their backup, at the broker's last check. */
  readonly lostObjects?: number | undefined;
  /** The partitions, such as `orders-0`, that the broker must download before it leads them. */
  readonly downloading?: readonly string[] | undefined;
  /** The partitions that need `tidelog topics accept-loss` unless their lost files or objects return. */
  readonly partitionsWithLoss?: readonly string[] | undefined;
  /** All topics of the cluster that are not tiered, or whose uploads are disabled. */
  readonly topicsWithoutBackup?: readonly string[] | undefined;
}

/** The maximum length of each list of partitions, transactions or groups in a report. */
export const maxReportedItems = 100;

export interface Peer {
  readonly id: number;
  readonly address: Address;
  /** Absent if the peer is the reporting node or was not probed. */
  readonly probe?: ProbeResult | undefined;
  /** True if the probe failed although an earlier probe of the same address succeeded. */
  readonly wasReachable?: boolean | undefined;
  /** If the probe timed out, the time since the first of the consecutive timeouts. Older versions omit it. */
  readonly timedOutMs?: number | undefined;
  /** The state of the peer's disks, from its response to the probe. */
  readonly disks?: DiskReport | undefined;
}

export interface BrokerPeer extends Peer {
  readonly isFenced: boolean;
  /** True if the broker has begun a controlled shutdown. */
  readonly isShuttingDown?: boolean | undefined;
  readonly rack?: string | null;
  /** Why the controller has demoted the broker, as a phrase that follows "because". Absent if it has not. */
  readonly demotion?: string | undefined;
  /** True if the probes have failed for so long that the controller would have fenced a dead broker. */
  readonly outlivedSession?: boolean | undefined;
  /** How far the peer's wall clock is ahead of the reporting node's. Negative if it is behind. */
  readonly clockLeadMs?: number | undefined;
}

/** The partitions that are in one unhealthy state. */
export interface PartitionSet {
  readonly count: number;
  /** The names of the first few. */
  readonly examples: readonly string[];
  /** The brokers whose replicas are missing. */
  readonly brokers: readonly number[];
}

export interface PartitionSummary {
  readonly all: number;
  readonly offline: PartitionSet;
  /** Excludes offline partitions. */
  readonly underMinIsr: PartitionSet;
  /** The brokers that lead the partitions in `underMinIsr`. */
  readonly underMinIsrLeaders?: readonly number[];
  /** Excludes the other two sets, and ignores replicas that a reassignment is adding. */
  readonly underReplicated: PartitionSet;
  /** The partitions that fall below min.insync.replicas if one failure domain fails. Excludes `unreplicatedTopics`. */
  readonly concentrated?: PartitionSet;
  /** An example of such a domain. */
  readonly criticalDomain?: string | undefined;
  /** The users' topics with only one replica, and the names of the first few. */
  readonly unreplicatedTopics?: { readonly count: number; readonly names: readonly string[] };
}

export interface MetadataSummary {
  /** The offset of the last metadata record that the node has applied. */
  readonly offset: number;
  /** An offset that the node applied so long ago that every healthy node has applied it too, or -1. */
  readonly settledOffset?: number | undefined;
  readonly partitions: PartitionSummary;
  /** The number of registered brokers. `NodeReport.brokers` is older, because the probes take time. */
  readonly brokerCount?: number | undefined;
  /** The internal topics that exist, with the number of their offline partitions. */
  readonly internalTopics: Readonly<Record<string, number>>;
  /** True if no operator has set min.insync.replicas, so that each new topic gets one that suits its replicas. */
  readonly isMinIsrAutomatic?: boolean;
  /** A topic with flush.before.ack, three or more replicas and min.insync.replicas=1, if there is one. */
  readonly syncingTopicWithLowMinIsr?: string | undefined;
  /** The internal topics whose min.insync.replicas is lower than the value with which they would be created now. */
  readonly lowMinIsrs?: readonly { readonly topic: string; readonly actual: number; readonly expected: number }[];
  /** The unfenced brokers without replicas that a rebalance could use. Drained brokers are omitted. */
  readonly emptyBrokers?: readonly number[] | undefined;
  /** The node's static settings that have no effect, because a dynamic default has another value. */
  readonly hiddenSettings?: readonly Readonly<
    Record<'key' | 'value' | 'staticKey' | 'staticValue' | 'command', string>
  >[];
  /** The values of `checkedSettings`. */
  readonly settings: Readonly<Record<string, number>>;
  /** Problems with the addresses of the listeners for clients. */
  readonly addressProblems: readonly { readonly nodeId: number; readonly problem: string; readonly remedy: string }[];
}

export const checkedSettings = [
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'share.coordinator.state.topic.replication.factor',
  'min.insync.replicas',
  'default.replication.factor',
] as const;

export interface DirectoryReport {
  readonly path: string;
  /** The error that took the directory offline. */
  readonly error?: string | undefined;
  readonly isFull: boolean;
  readonly usableBytes: number;
  readonly totalBytes?: number | undefined;
  /** Absent if the directory has no replicas, and in the reports that nodes send to each other. */
  readonly usage?: DirectoryUsage | undefined;
  /** Present only in the reports for `doctor` and the console. */
  readonly strays?: StrayReport | undefined;
  /** The longest time that a write has been pending without progress. */
  readonly pendingWriteMs: number;
  /** The time for which the same read has been the oldest one in flight. */
  readonly pendingReadMs?: number | undefined;
  /** Absent if the directory is offline. */
  readonly writeTest?: WriteTestReport | undefined;
}

/** The stray logs in a log directory. */
export interface StrayReport {
  readonly count: number;
  readonly bytes: number;
  readonly largest: readonly { readonly path: string; readonly bytes: number }[];
}

/** The size of the replicas in a log directory. */
export interface DirectoryUsage {
  readonly bytes: number;
  readonly largestTopics: readonly { readonly topic: string; readonly bytes: number }[];
}

/** The result of creating and syncing a small file, which shows whether a disk works even if it is idle. */
export interface WriteTestReport {
  /** The duration of the latest completed test, or 0 if none has completed. */
  readonly latencyMs: number;
  /** The age of the test in progress, or 0. */
  readonly pendingMs: number;
  /** The error of the latest completed test. `code` is a `DiskErrorCode`. */
  readonly error?: { readonly code: string; readonly message: string } | undefined;
}

export interface LimitReport {
  /** The name of the setting, for example `max.producer.ids` or `acls in max.state.bytes`. */
  readonly setting: string;
  readonly unit: string;
  readonly used: number;
  readonly max: number;
}

type MetadataDiskFault = { readonly path: string } & (
  | { readonly kind: 'stalled'; readonly stalledMs: number }
  | { readonly kind: 'full' | 'failed'; readonly detail: string; readonly remedy: string }
);

export interface BlockedRetention {
  readonly topic: string;
  readonly partition: number;
  /** The offsets of the segment that has the timestamp. */
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly largestTimestamp: number;
}

export interface ReassignmentReport {
  readonly partition: string;
  readonly leaderId: number;
  /** The new replicas that are not in sync yet. */
  readonly adding: readonly number[];
  /** The time since the reporting broker's new replica last grew. Absent if the broker is not a target. */
  readonly stalledMs?: number | undefined;
}

export interface TransactionReport {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
  readonly openMs: number;
  readonly timeoutMs: number;
  readonly partitions: readonly string[];
}

export interface HeldPartition {
  readonly partition: string;
  readonly producerId: number;
  readonly lastStableOffset: number;
  readonly heldMs: number;
}

export interface GroupReport {
  readonly groupId: string;
  readonly members: number;
  /** Absent if the lag of any partition is unknown. */
  readonly lag?: number | undefined;
  /** The age of the oldest unconsumed record. Absent if it is unknown. */
  readonly lagMs?: number | undefined;
  /** The duration of the rebalance in progress, or 0. */
  readonly rebalancingMs: number;
  /** The members that the rebalance in progress waits for. */
  readonly awaited: readonly string[];
  /** The number of recent observations at which the group had rebalanced since the previous one. */
  readonly recentRebalances: number;
  /** The partitions with lag, longest without progress first. */
  readonly lagging: readonly LaggingPartition[];
  /** The assigned partitions that have been written to, but have no committed offset. */
  readonly uncommitted: readonly string[];
  /** The longest time for which one of them has been in that state. */
  readonly uncommittedMs?: number;
}

/** The records of one topic that were deleted before they were consumed, since the node started. */
export interface SkippedReport {
  readonly topic: string;
  /** Empty if fetches revealed the loss, because they have no group ID. `client` then names the latest consumer. */
  readonly group: string;
  readonly client?: string | undefined;
  readonly records: number;
  readonly agoMs: number;
}

interface LaggingPartition {
  readonly partition: string;
  /** -1 if none is committed. `lag` then counts the records since the assignment. */
  readonly offset: number;
  readonly lag: number;
  readonly stalledMs: number;
  /** The client ID and host of the member that the partition is assigned to. */
  readonly member?: string | undefined;
  /** True if that member is working through a backlog, in this partition or in another one. */
  readonly isMemberSlow?: boolean;
}

export interface SharePartitionReport {
  readonly groupId: string;
  readonly partition: string;
  /** The number of records that wait to be written to the dead-letter topic. */
  readonly archiving: number;
  /** The number of records that are backing off, if they have reached the limit at which the share-partition pauses. */
  readonly pausedByRecords?: number | undefined;
  /** The reason why dead letters cannot be written, and for how long that has been so. */
  readonly deadLetterFailure?: { readonly reason: string; readonly failingMs: number } | undefined;
}

export type QueueReport = { readonly queue: string } & (
  | { readonly unloadedMs: number; readonly failure?: string | undefined }
  | {
      readonly waiting: number;
      readonly oldestDueAgeMs: number;
      /** The time for which the queue has had waiting jobs and no workers, or -1. */
      readonly unattendedMs: number;
    }
);

export interface UnattendedShareGroup {
  readonly groupId: string;
  readonly lag: number;
  /** The time for which the group has had lag and no members. */
  readonly unattendedMs: number;
}

interface ThrottledClient {
  /** The kind of quota, such as `Produce`. */
  readonly resource: string;
  readonly user: string;
  readonly clientId: string;
  readonly throttleMs: number;
}

/** The latest occurrence of a warning, an error or an authorization denial in the node's log. */
export interface LogEntry {
  readonly level: 'info' | 'warn' | 'error';
  readonly message: string;
  readonly fields: Readonly<Record<string, string>>;
  readonly agoMs: number;
  /** The time between the first and the latest occurrence. */
  readonly repeatedMs?: number;
  /** The number of logged occurrences. */
  readonly count?: number;
}
