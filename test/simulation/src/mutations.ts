/**
 * Bugs put in on purpose, to show that the simulator would find them, and call them by their name. They are injected
 * here, through the simulated disk or a wrapped method of a production class: production code has no switch for them.
 */
import type { Replica } from '@tidelog/broker';
import { LogStore } from '@tidelog/log';
import { failoverMutations } from './failover-mutations.ts';
import { groupMutations } from './groups/group-mutations.ts';
import { machineMutations } from './machine-mutations.ts';
import { faultsNamed, onceSeen, redefine, replaceGetter, type Mutation } from './mutating.ts';
import { transactionMutations } from './transactions/transaction-mutations.ts';
import { voterMutations } from './voter-mutations.ts';

/** The ways in which it shows that committed records are gone; which one comes first is chance. */
const losses = ['leader completeness', 'acknowledged record lost', 'inconsistent offset', 'committed record lost'];

/** A leader acknowledges alone, while everybody else relies on two in-sync replicas. */
const minInsyncIgnored: Mutation = {
  name: 'min.insync.replicas is ignored',
  breaks: ['committed before replicated', 'acknowledged before commit', 'served before commit', ...losses],
  faults: faultsNamed('kill', 'isolation', 'cut between two', 'pause', 'death of a lone leader'),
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

/** With three in sync it goes well as long as nobody looks: min.insync.replicas have every record. */
const followerIgnored: Mutation = {
  name: 'the high watermark does not wait for one of two in-sync followers',
  breaks: ['committed before replicated'],
  faults: faultsNamed('slow and lossy link', 'slow disk'),
  settings: (settings) => ({ ...settings, brokers: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica.core.leader, takeOneForAnother),
};

type Leadership = NonNullable<Replica['core']['leader']>;

/** A fetch of one follower counts for all of them. */
function takeOneForAnother(leader: Leadership): () => void {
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

/** A broker claims to have stopped cleanly, and what has lost its records stays in sync or eligible (KIP-966). */
const everyStopClean: Mutation = {
  name: 'every stop counts as a clean one',
  shownBy: 8,
  breaks: ['committed before replicated', ...losses],
  faults: faultsNamed('last replica standing', 'loss of a lone leader', 'power loss', 'replaced disk'),
  settings: (settings) => ({ ...settings, brokers: 3, flushBeforeAck: false, lossesByPartition: true }),
  apply: ({ views, scheduler }) => {
    const { prototype } = LogStore;
    return redefine(prototype, 'previousBrokerEpoch', () => views.brokerEpoch(scheduler.current?.id ?? -1));
  },
};

/** The vote is visible to the process and gone after a power loss. */
const voteNotSynced: Mutation = {
  name: 'the vote is not synced',
  breaks: ['vote forgotten', 'epoch forgotten', 'election safety'],
  faults: faultsNamed('isolation', 'power loss', 'power loss everywhere', 'power loss in an election'),
  settings: (settings) => ({ ...settings, flushBeforeAck: true }),
  apply: ({ nodes }) => {
    for (const { volumes } of nodes) for (const { faults } of volumes) faults.unsyncedReplacement = /quorum-state$/;
    return () => undefined;
  },
};

/** A leader serves what no other has, and says that it is committed. */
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

/** A follower takes for committed what it has, and says so. */
const followersLogEndServed: Mutation = {
  name: 'followers serve what their leader has not committed',
  breaks: ['served before commit'],
  faults: faultsNamed('slow and lossy link'),
  settings: (settings) => ({ ...settings, racks: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica, followLogEnd),
};

/** Wraps the class of all replicas. */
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

/** Before KIP-101: whoever begins to follow cuts its log to its own high watermark. */
const truncationByHighWatermark: Mutation = {
  name: 'followers truncate to the high watermark',
  breaks: losses,
  faults: faultsNamed('kill', 'isolation', 'preferred election', 'pause', 'death of a new leader'),
  settings: (settings) => ({ ...settings, brokers: 3 }),
  apply: (cluster) => onceSeen(cluster, (replica) => replica, cutAtHighWatermark),
};

/** Wraps the class of all replicas. */
function cutAtHighWatermark(replica: Replica): () => void {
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
];
