/**
 * Mutations are bugs injected on purpose, to show that the simulator detects them and reports the right invariant. They
 * work through the simulated disk or by wrapping methods, so production code needs no hooks for them.
 */
import type { Replica } from '@tidelog/broker';
import { LogStore } from '@tidelog/log';
import { clientMutations } from '../client/client-mutations.ts';
import { failoverMutations } from './failover-mutations.ts';
import { groupMutations } from '../groups/group-mutations.ts';
import { healingMutations } from '../liveness/healing-mutations.ts';
import { restartMutations } from '../liveness/restart-mutations.ts';
import { idleProducerMutations } from './idle-producer-mutations.ts';
import { journalMutations } from './journal-mutations.ts';
import { machineMutations } from './machine-mutations.ts';
import { faultsNamed, onceSeen, redefine, replaceGetter, type Mutation } from './mutating.ts';
import { powerMutations } from './power-mutations.ts';
import { producerLimitMutations } from './producer-limit-mutations.ts';
import { retentionMutations } from './retention-mutations.ts';
import { shareMutations } from '../share/share-mutations.ts';
import { storageMutations } from './storage-mutations.ts';
import { transactionMutations } from '../transactions/transaction-mutations.ts';
import { voterMutations } from './voter-mutations.ts';

/** The invariants that detect the loss of committed records. Which one fails first depends on the seed. */
const losses = ['leader completeness', 'acknowledged record lost', 'inconsistent offset', 'committed record lost'];

/** The leader acknowledges writes with an ISR of one, while the rest of the cluster relies on two in-sync replicas. */
const minInsyncIgnored: Mutation = {
  name: 'min.insync.replicas is ignored',
  despite: ['commit by a starting leader', 'commit by an unknown ISR', 'follower outside the ISR'],
  breaks: ['committed before replicated', 'acknowledged before commit', 'served before commit', ...losses],
  faults: faultsNamed('kill', 'isolation', 'partition between two nodes', 'pause', 'kill of the only ISR member'),
  settings: (settings) => ({
    ...settings,
    brokers: 3,
    flushBeforeAck: false,
    partitions: 2,
    overrides: { ...settings.overrides, 'replica.lag.time.max.ms': '1500', 'broker.session.timeout.ms': '6000' },
  }),
  apply: (cluster) =>
    onceSeen(
      cluster,
      (replica) => replica.core.leader,
      (leader) => {
        return replaceGetter(leader, 'effectiveMinInsyncReplicas', () => 1);
      },
    ),
};

/**
 * Only the direct inspection of the replicas' logs detects this bug. Clients cannot observe it with three ISR members,
 * because each record still reaches min.insync.replicas replicas.
 */
const followerIgnored: Mutation = {
  name: 'the high watermark does not wait for one of two in-sync followers',
  breaks: ['committed before replicated'],
  faults: faultsNamed('slow and lossy link', 'slow disk'),
  settings: (settings) => ({ ...settings, brokers: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica.core.leader, countFetchForAll),
};

type Leadership = NonNullable<Replica['core']['leader']>;

/** Makes the leader count one follower's fetch offset for all followers. */
function countFetchForAll(leader: Leadership): () => void {
  const prototype = Object.getPrototypeOf(leader) as Pick<Leadership, 'onFetched'>;
  const original = prototype.onFetched;
  prototype.onFetched = function onFetched(this: Leadership, fetch, now, out): void {
    for (const other of this.followers.values()) {
      other.logEndOffset = Math.max(other.logEndOffset, Math.min(fetch.offset, this.logEndOffset));
    }
    original.call(this, fetch, now, out);
  };
  return () => {
    prototype.onFetched = original;
  };
}

/** Brokers always report a clean shutdown, so a replica that lost records stays in the ISR or ELR (KIP-966). */
const everyStopClean: Mutation = {
  name: 'every shutdown is reported as clean',
  despite: ['follower outside the ISR', 'unclean election of an empty partition'],
  breaks: ['committed before replicated', ...losses],
  faults: faultsNamed('last replica standing', 'data loss on the only ISR member', 'power loss', 'replaced disk'),
  settings: (settings) => ({ ...settings, brokers: 3, flushBeforeAck: false, lossesByPartition: true }),
  apply: ({ views, scheduler }) => {
    const { prototype } = LogStore;
    return redefine(prototype, 'previousBrokerEpoch', () => views.brokerEpoch(scheduler.current?.id ?? -1));
  },
};

/** The vote is written without fsync. The process can read it back, but a power loss discards it. */
const voteNotSynced: Mutation = {
  name: 'the vote is not synced',
  breaks: ['vote forgotten', 'epoch forgotten', 'election safety'],
  faults: faultsNamed('isolation', 'power loss', 'cluster-wide power loss', 'power loss during an election'),
  settings: (settings) => ({ ...settings, flushBeforeAck: true }),
  apply: ({ nodes }) => {
    for (const { volumes } of nodes) for (const { faults } of volumes) faults.unsyncedReplacement = /quorum-state$/;
    return () => undefined;
  },
};

/** The leader reports its log end offset as the high watermark and serves unreplicated records. */
const logEndServed: Mutation = {
  name: 'consumers are served up to the end of the log',
  breaks: ['served before commit'],
  faults: faultsNamed('slow and lossy link'),
  settings: (settings) => settings,
  apply: (cluster) =>
    onceSeen(
      cluster,
      (replica) => replica,
      (replica) => {
        return replaceGetter(replica, 'highWatermark', function highWatermark() {
          return this.logEndOffset;
        });
      },
    ),
};

/** A follower uses its log end offset as the high watermark. */
const followersLogEndServed: Mutation = {
  name: 'followers serve records that the leader has not committed',
  breaks: ['served before commit'],
  faults: faultsNamed('slow and lossy link'),
  settings: (settings) => ({ ...settings, racks: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica, followLogEnd),
};

/** Patches the `Replica` class, which affects all replicas. */
function followLogEnd(replica: Replica): () => void {
  const prototype = Object.getPrototypeOf(replica) as Pick<Replica, 'followLeader'>;
  const original = prototype.followLeader;
  prototype.followLeader = function followLeader(this: Replica, leader): void {
    original.call(this, { ...leader, highWatermark: Infinity });
  };
  return () => {
    prototype.followLeader = original;
  };
}

/** The behavior before KIP-101: a replica truncates to its own high watermark when it becomes a follower. */
const truncationByHighWatermark: Mutation = {
  name: 'followers truncate to the high watermark',
  breaks: losses,
  faults: faultsNamed('kill', 'isolation', 'preferred election', 'pause', 'kill of a new leader'),
  settings: (settings) => ({ ...settings, brokers: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica, truncateToHighWatermark),
};

/** Patches the `Replica` class, which affects all replicas. */
function truncateToHighWatermark(replica: Replica): () => void {
  const prototype = Object.getPrototypeOf(replica) as Pick<Replica, 'assign'>;
  const original = prototype.assign;
  prototype.assign = function assign(this: Replica, assignment, settings): void {
    const follows = assignment.leader !== this.localId && assignment.leaderEpoch > this.leaderEpoch;
    if (follows && this.log !== undefined) void this.log.truncateTo(this.log.highWatermark);
    original.call(this, assignment, settings);
  };
  return () => {
    prototype.assign = original;
  };
}

export const mutations: readonly Mutation[] = [
  minInsyncIgnored,
  followerIgnored,
  logEndServed,
  followersLogEndServed,
  everyStopClean,
  voteNotSynced,
  truncationByHighWatermark,
  ...groupMutations,
  ...voterMutations,
  ...transactionMutations,
  ...machineMutations,
  ...failoverMutations,
  ...powerMutations,
  ...journalMutations,
  ...restartMutations,
  ...retentionMutations,
  ...producerLimitMutations,
  ...idleProducerMutations,
  ...storageMutations,
  ...shareMutations,
  ...clientMutations,
  ...healingMutations,
];

/** The mutations that have a test. */
export const testedMutations = mutations.filter(({ manualOnly }) => manualOnly !== true);
