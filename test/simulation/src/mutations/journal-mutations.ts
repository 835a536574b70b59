/** Injected bugs (mutations) that each break one rule of the journal and its write buffers. */
import { must } from '@tidelog/base';
import { LogState } from '@tidelog/log';
import { JournaledSegment, LogOffsets, WriteBufferBudget, type JournalingDisk } from '@tidelog/log/testing';
import { loadTopic, type ClusterSettings } from '../cluster/settings.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { endOf, replicaOf, stagedFault } from '../faults/staged-fault.ts';
import { Violation } from '../violation.ts';
import { blankJournalSector, groupPositions } from '../world/journal-files.ts';
import { MountedDisk, type Volume } from '../world/sim-disk.ts';
import { redefine, wrap, type Mutation } from './mutating.ts';

const losses = ['leader completeness', 'acknowledged record lost', 'inconsistent offset', 'committed record lost'];

function syncing(replicas: 1 | 2, overrides: Partial<ClusterSettings> = {}): Mutation['settings'] {
  return (picked) => ({
    ...picked,
    brokers: 3,
    partitions: 1,
    dataVolumes: 1,
    replicationFactor: replicas,
    minInsyncReplicas: replicas,
    flushBeforeAck: true,
    segmentBytes: 1_073_741_824,
    segmentMs: 604_800_000,
    ...overrides,
  });
}

const volumeOf = ({ dataVolumes }: SimNode): Volume => must(dataVolumes[0]);
const isJournal = (path: string): boolean => path.endsWith('.journal');

function restart(node: SimNode, ending: 'kill' | 'power loss'): void {
  if (ending === 'kill') node.kill();
  else node.losePower(0);
  node.start();
}

function crashOfLeader(ending: 'kill' | 'power loss'): Mutation['faults'] {
  return [
    stagedFault(`${ending} of the leader`, function* steps({ leader }) {
      yield 1000;
      restart(leader, ending);
      yield 3000;
    }),
  ];
}

/** Changes what the replay reads from a journal file. */
function onJournalRead(change: (content: Buffer) => Buffer): () => void {
  return wrap(MountedDisk.prototype, 'readFileAsync', (original) => {
    return async function readFileAsync(this: MountedDisk, path, maxBytes): Promise<Buffer> {
      const content = await original.call(this, path, maxBytes);
      return isJournal(path) ? change(content) : content;
    };
  });
}

const groupNotDurable: Mutation = {
  name: 'a journal group is acknowledged before it is durable',
  breaks: losses,
  faults: crashOfLeader('power loss'),
  settings: syncing(1),
  apply: () =>
    wrap(MountedDisk.prototype, 'openAsync', (original) => {
      return function openAsync(this: MountedDisk, path, mode) {
        return original.call(this, path, mode === 'durable' ? 'write' : mode);
      };
    }),
};

const journalNotReplayed: Mutation = {
  name: 'the journal is not replayed after a process crash',
  breaks: [...losses, 'liveness'],
  faults: crashOfLeader('kill'),
  settings: syncing(1),
  apply: () => onJournalRead(() => Buffer.alloc(0)),
};

const killAfterCheckpoint = stagedFault('kill after a journal checkpoint', function* steps({ leader }) {
  let isDone = false;
  yield 1000;
  void leader.node?.store.checkpointSegments().then(() => (isDone = true));
  yield () => isDone;
  restart(leader, 'kill');
  yield 3000;
});

const bufferNotCheckpointed: Mutation = {
  name: 'a journal checkpoint leaves the write buffers in memory',
  breaks: [...losses, 'liveness'],
  faults: [killAfterCheckpoint],
  settings: syncing(1),
  apply: () => wrap(JournaledSegment.prototype, 'flush', () => () => Promise.resolve()),
};

/** A full disk may reject appends, but a broker that crashes on it must open its logs again. */
const killOnFullDisk = stagedFault('kill on a full disk', function* steps({ leader, cluster }) {
  const volume = volumeOf(leader);
  yield 1000;
  volume.isFull = true;
  restart(leader, 'kill');
  yield 3000;
  if (replicaOf(leader)?.log === undefined)
    cluster.fail(new Violation('acknowledged without space', `node ${leader.id} cannot open its log on a full disk`));
});

const spaceNotReserved: Mutation = {
  name: 'a write buffer takes bytes without reserving their space',
  breaks: ['acknowledged without space'],
  faults: [killOnFullDisk],
  settings: syncing(1, { separateMetadataVolume: true }),
  apply: () => wrap(WriteBufferBudget.prototype, 'reserve', () => () => true),
};

/** The slow disk keeps an append waiting for the next journal group when the setting changes. */
const killAfterOptOut = stagedFault('kill after flush.before.ack is disabled', function* steps({ leader, admin }) {
  const log = must(replicaOf(leader)?.log);
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'true' });
  yield 2000;
  volumeOf(leader).faults.delayMs = 500;
  yield () => log.recoveryPoint < endOf(leader);
  const inFlightEnd = endOf(leader);
  yield () => endOf(leader) > inFlightEnd;
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'false' });
  yield () => !log.config.flushBeforeAck;
  volumeOf(leader).faults.delayMs = 0;
  restart(leader, 'kill');
  yield 3000;
});

const bufferAcknowledged: Mutation = {
  name: 'a log that stops syncing acknowledges its write buffer',
  breaks: losses,
  faults: [killAfterOptOut],
  // The offsets topic never syncs, so no synced epoch delays the change.
  settings: syncing(1, { flushBeforeAck: false, separateMetadataVolume: true, groups: ['consumer'] }),
  apply: () => redefine(LogOffsets.prototype, 'hasUnsyncedBuffers', () => false),
};

/** The leader's unsynced records survive a kill, and must be synced before a journal entry can continue them. */
const powerLossAfterKill = stagedFault('power loss after a kill', function* steps({ leader, admin }) {
  yield 1000;
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'true' });
  const log = must(replicaOf(leader)?.log);
  volumeOf(leader).faults.delayMs = 500;
  yield () => log.config.flushBeforeAck;
  volumeOf(leader).faults.delayMs = 0;
  restart(leader, 'kill');
  const end = log.logEndOffset;
  yield () => (replicaOf(leader)?.highWatermark ?? 0) > end;
  restart(leader, 'power loss');
  yield 3000;
  admin.configure(loadTopic, { name: 'flush.before.ack', value: 'false' });
  yield () => replicaOf(leader)?.log?.config.flushBeforeAck === false;
});

const unsyncedSegmentTrusted: Mutation = {
  name: 'the first append after a kill uses the journal although its segment is not synced',
  breaks: [...losses, 'liveness'],
  faults: [powerLossAfterKill],
  settings: syncing(1, { flushBeforeAck: false, separateMetadataVolume: true }),
  apply: () =>
    wrap(LogState.prototype, 'newSegment', (original) => {
      return function newSegment(this: LogState, ...args) {
        const segment = original.apply(this, args);
        const disk = this.context.world.disk as JournalingDisk;
        if (segment.sizeInBytes > 0) disk.onDurable(segment.path, segment.sizeInBytes);
        return segment;
      };
    }),
};

/** Only the stopped follower keeps all committed records, so the partition must wait for it. */
const damagedJournalOfLastLeader = stagedFault('damaged journal of the last leader', function* steps(stage) {
  const { leader, followers } = stage;
  const follower = must(followers[0]);
  // A heartbeat must pass, with which the broker updates its synced epoch.
  yield 3000;
  follower.supervised = false;
  follower.stop(20_000, () => undefined);
  yield () => follower.state === 'down' && replicaOf(leader)?.inSyncReplicas.length === 1;
  leader.kill();
  blankJournalSector(volumeOf(leader), (count) => Math.max(0, count - 20));
  leader.start();
  yield () => leader.state === 'up';
  yield 1000;
  follower.supervised = true;
});

const damageTakenForTorn: Mutation = {
  name: 'damage before an intact journal group counts as a torn write',
  breaks: losses,
  faults: [damagedJournalOfLastLeader],
  settings: syncing(2),
  apply: () => onJournalRead((content) => content.subarray(0, groupPositions(content).at(-1) ?? 0)),
};

/** The power fails while a group is in flight, and half of its sectors reach the disk. */
const tornGroup = stagedFault('power loss during a journal write', function* steps({ leader, cluster }) {
  const log = must(replicaOf(leader)?.log);
  yield 3000;
  volumeOf(leader).faults.delayMs = 200;
  yield () => log.recoveryPoint < endOf(leader);
  yield 20;
  volumeOf(leader).faults.delayMs = 0;
  leader.losePower(0.5);
  leader.start();
  yield () => leader.state === 'up';
  if (leader.node?.store.syncedEpoch.previous === -1)
    cluster.fail(new Violation('torn write counts as a loss', `node ${leader.id} has voided its synced epoch`));
});

const tornTakenForDamage: Mutation = {
  name: 'a torn last journal group counts as a possible loss',
  breaks: ['torn write counts as a loss'],
  faults: [tornGroup],
  settings: syncing(2, { separateMetadataVolume: true }),
  apply: () =>
    onJournalRead((content) => {
      // Without its blank sectors, a torn group cannot be told from a corrupt one.
      const last = groupPositions(content).at(-1) ?? 0;
      const changed = Buffer.from(content);
      for (let at = last; at < last + 4096; at += 512)
        if (changed.subarray(at, at + 512).every((byte) => byte === 0)) changed[at] = 1;
      return changed;
    }),
};

export const journalMutations: readonly Mutation[] = [
  groupNotDurable,
  journalNotReplayed,
  bufferNotCheckpointed,
  spaceNotReserved,
  bufferAcknowledged,
  unsyncedSegmentTrusted,
  damageTakenForTorn,
  tornTakenForDamage,
];
