/**
 * An exemption is a situation in which the invariant checks accept an observation that would otherwise be a violation.
 * Each use is counted in the run's summary, so that an exemption cannot silently disable a check. Every exemption also
 * has a mutation test, which shows that the check still detects a real bug (see `Mutation.despite`).
 */
export const exemptions = [
  // An acknowledged record is missing below the boundary that `DeletedRecords` computed.
  'deleted record',
  // A producer retries a batch that has since been deleted. As in Kafka, a replica that never stored the batch appends
  // it again or rejects it as out of order. So does a leader that has lost its snapshots, if the batch is only remote.
  'retry of a deleted batch',
  // Such a retry was appended after the producer's later batches, which are deleted too. The partition then expects a
  // sequence number that the producer has already used.
  'rewound sequence',
  // A segment that was deleted just before a power loss reappears without its leader epoch entries, as in Kafka.
  'epoch of a deleted record',
  // A replica rebuilds a lost leader epoch checkpoint from its disk, so it lacks the epochs of remote records.
  'epoch of a remote record',
  // A deposed leader rejects a sequence number because it lacks batches that its successor acknowledged.
  'sequence error from a deposed leader',
  // The leader may be a node that is still starting, so the oracle counts replicas instead of checking the ISR.
  'commit by a starting leader',
  // A follower lacks committed records, but it has left the ISR, or its process ended before the simulator could
  // inspect its log.
  'follower outside the ISR',
  // The operator elects a leader uncleanly for a partition that has no committed records.
  'unclean election of an empty partition',
  // After an unclean election, a tiered partition waits for all transaction coordinators, as the backup guide says. The
  // dead node has the only eligible replica of one coordinator, after faults that the majority need not survive.
  'recovery without a coordinator',
  // A fetch fails with a non-retriable error while a replica is corrupt.
  'fetch error during corruption',
  // A process or a coordinator shard fails while a fault affects its node's disk.
  'failure during a disk fault',
  // A broker stops because it cannot compare its metadata log with that of a recovered quorum, which has already
  // replaced its log with a snapshot.
  'snapshot after a quorum recovery',
  // A former coordinator, or one that is still loading, responds from stale state, as in Kafka.
  'stale coordinator',
  // A delayed offset commit overwrites a later one.
  'late offset commit',
  // A partition is reassigned because a delayed heartbeat of its owner may have released it.
  'delayed heartbeat',
  // A producer is fenced by its own delayed InitProducerId request.
  'delayed InitProducerId',
  // A deposed leader that has not learned of its successor delivers a record that was acknowledged there. Acquiring a
  // record needs no write, so nothing fences the delivery, as in Kafka.
  'delivery by a deposed leader',
  // A closing share consumer releases a record that its application never received. That delivery is not counted.
  'release of an undelivered record',
  // An offset or a tombstone expires too early or too late, by no more than the error of the nodes' wall clocks.
  'expiry by a wrong clock',
  // A transaction committed after the backup checkpoint is aborted, because its decision is neither in a checkpoint
  // nor on the disk of any replica.
  'rolled-back commit',
  // Such a decision is only on replicas that have crashed, and another crashed replica becomes the coordinator. As in
  // Kafka, the controller elects the last known leader without comparing the logs. See class 3 of
  // docs/operate/fault-model.md.
  'commit dropped by an unclean election',
] as const;

export type Exemption = (typeof exemptions)[number];

/** Counts one use of an exemption. */
export type Exempt = (exemption: Exemption) => void;
