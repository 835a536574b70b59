/**
 * An exemption is a situation in which the invariant checks accept an observation that would otherwise be a violation.
 * Each use is counted in the run's summary, so that an exemption cannot silently disable a check. Most exemptions also
 * have a mutation test, which shows that the check still detects a real bug (see `Mutation.despite`).
 */
export const exemptions = [
  // An acknowledged record is missing below the boundary that `DeletedRecords` computed.
  'deleted record',
  // A producer retries a batch that has since been deleted. As in Kafka, a replica that never stored the batch appends
  // it again or rejects it as out of order. So does a leader that has lost its snapshots, if the batch is only remote.
  'retry of a deleted batch',
  // Such a retry was appended after the producer's later batches, which are deleted too. The partition then expects a
  // sequence number that the producer has already used. A delayed request of an expired producer has the same effect.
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
  // While one node stays down, the others have fewer than min.insync.replicas replicas of a partition.
  'partition without enough replicas',
  // The dead node has the only eligible replica of a partition, after faults that the majority need not survive.
  'partition without an eligible replica',
  // A transactional writer makes no progress, because it writes to such a partition or has its coordinator there.
  'writer of an unavailable partition',
  // A fetch fails with a non-retriable error while a replica of its partition is corrupt.
  'fetch error during corruption',
  // A process or a coordinator shard fails while a fault affects its node's disk.
  'failure during a disk fault',
  // A node stops because it cannot compare its metadata log with that of a recovered quorum, which has already
  // replaced its log with a snapshot. An emptied voter is affected if it has copied only records of earlier epochs.
  'snapshot after a quorum recovery',
  // A former coordinator, or one that is still loading, responds from stale state, as in Kafka.
  'stale coordinator',
  // A delayed offset commit overwrites a later one. So can the last commit of a classic member in a mixed group.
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
  // An abandoned upload stays until its compacted partition's next manifest, which a wrong clock has delayed.
  'abandoned upload after a wrong clock',
  // A transaction committed after the backup checkpoint is aborted, because its decision is neither in a checkpoint
  // nor on the disk of any replica.
  'rolled-back commit',
  // Such a decision is only on replicas that have crashed, and another crashed replica becomes the coordinator. As in
  // Kafka, the controller elects the last known leader without comparing the logs. See class 3 of
  // docs/operate/fault-model.md.
  'commit dropped by an unclean election',
  // A broker ends a hanging transaction after an incident has destroyed the last copy of some records.
  'hanging transaction after a loss',
  // A high watermark advanced before the oracle could watch its leader, and the ISR is now below min.insync.replicas.
  'commit by an unknown ISR',
  // A metadata record is on a majority only if the voters that the oracle cannot inspect have synced it.
  'commit by an uninspected voter',
  // A starting broker deletes a replaced log, and no broker that the oracle can inspect has seen that replacement yet.
  'replacement in an unseen image',
  // The oracle cannot find the log that acknowledged a record, because the leader or the topic may have changed.
  'acknowledgment by an unknown log',
  // A record lock is not compared with others, because the leader changed during the request.
  'lock of an unknown leader epoch',
  // An aborted transaction is not compared across replicas, because it began before the local log of one of them.
  'transaction from before the local log',
  // One scan returns a value without its tombstone. Compaction can remove both between two fetches.
  'compaction during a scan',
  // A consumer's final commit is not checked, because its `close` may have timed out.
  'slow close',
  // A mirror's target lacks a record that was compacted, or that the source deleted before the mirror could read it.
  'record removed before its copy',
] as const;

export type Exemption = (typeof exemptions)[number];

/** Counts one use of an exemption. */
export type Exempt = (exemption: Exemption) => void;
