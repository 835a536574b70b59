/** Bugs that are injected on purpose (mutations) into runs with tiering. tiering.test.ts runs them. */
import { BucketError, Chunks } from '@tidelog/base';
import { PartitionLog, type SealedSegment } from '@tidelog/log';
import { ReliableBucket, Manifests, Stamps, tailsPrefix } from '@tidelog/remote';
import type { ClusterSettings } from '../cluster/settings.ts';
import type { Fault } from '../faults/fault.ts';
import { faultsNamed, onceSeen, wrap, type Mutation } from '../mutations/mutating.ts';
import { SimClock } from '../world/sim-timers.ts';

type LogTier = PartitionLog['tier'];

/** The position of the last byte of a batch's partition leader epoch, which the CRC does not cover. */
const epochPosition = 15;

const small = { brokers: 3, partitions: 1, segmentMs: 2000, tiering: true, localRetentionBytes: 1 } as const;

export function tieredRun(more: Partial<ClusterSettings> = {}): Pick<Mutation, 'faults' | 'settings'> {
  return { faults: [], settings: (picked) => ({ ...picked, ...small, ...more }) };
}

function wrapTier<K extends keyof LogTier>(name: K, wrapped: (original: LogTier[K]) => LogTier[K]): Mutation['apply'] {
  return (cluster) =>
    onceSeen(
      cluster,
      (replica) => replica.log?.tier,
      (tier) => wrap(Object.getPrototypeOf(tier) as LogTier, name, wrapped),
    );
}

/** Changes every segment before it is uploaded. */
function changeSegments(change: (segment: SealedSegment) => void): Mutation['apply'] {
  return wrapTier('sealedSegments', (original) => {
    return function* sealedSegments(this: LogTier, from): Generator<SealedSegment> {
      for (const segment of original.call(this, from)) {
        change(segment);
        yield segment;
      }
    };
  });
}

/** Changes the batches of every segment on their way to the bucket. */
function changeUploads(change: (batches: Buffer) => Buffer): Mutation['apply'] {
  return changeSegments((segment) => {
    const read = segment.batches.bind(segment);
    segment.batches = async function* batches() {
      for await (const part of read()) yield Chunks.of(change(Buffer.concat(part.pieces)));
    };
  });
}

/** The node stays down until the faults end, so the next checkpoint must repeat the entries of its partitions. */
const controllerKill: Fault = {
  name: 'kill of the active controller',
  inject({ cluster, later }) {
    later(2500, () => {
      const node = cluster.upNodes.find((one) => one.node?.raft.state().leaderId === one.id);
      if (node === undefined || cluster.upNodes.length < cluster.nodes.length) return;
      node.supervised = false;
      node.kill();
    });
    return true;
  },
};

const wrongEpoch = changeUploads((batches) => batches.fill(99, epochPosition, epochPosition + 1));

export const tieringMutations: readonly Mutation[] = [
  {
    name: 'a node reuses object keys',
    breaks: ['object overwritten'],
    ...tieredRun(),
    apply: () =>
      wrap(Stamps.prototype, 'next', (original) => {
        return function next(this: Stamps, position) {
          return { ...original.call(this, position), counter: 0, offset: position.offset | 15 };
        };
      }),
  },
  {
    name: 'the garbage collector overlooks the segments of a manifest',
    breaks: ['referenced object missing'],
    ...tieredRun(),
    apply: () =>
      wrap(Manifests.prototype, 'referencedKeys', () => {
        return async function* referencedKeys({ key }) {
          yield await Promise.resolve(key);
        };
      }),
  },
  {
    name: 'the garbage collector never deletes a manifest',
    breaks: ['garbage not collected'],
    despite: ['abandoned upload after a wrong clock'],
    ...tieredRun(),
    faults: faultsNamed('clock jump'),
    apply: () =>
      wrap(ReliableBucket.prototype, 'delete', (original) => {
        return async function remove(this: ReliableBucket, key) {
          if (!key.endsWith('.manifest')) await original.call(this, key);
        };
      }),
  },
  {
    name: 'a replica treats all committed records as uploaded',
    breaks: ['deleted before upload'],
    ...tieredRun(),
    apply: wrapTier('setRemote', (original) => {
      return function setRemote(this: LogTier, remote) {
        original.call(this, remote && { ...remote, endOffset: Number.MAX_SAFE_INTEGER });
      };
    }),
  },
  {
    name: 'an upload omits the first batch of a segment',
    breaks: ['offset skipped', 'offset gap'],
    ...tieredRun(),
    apply: changeUploads((batches) => batches.subarray(12 + batches.readInt32BE(8))),
  },
  {
    name: 'an upload omits the aborted transactions',
    breaks: ['aborted transaction read', 'aborted transactions differ from markers'],
    ...tieredRun({ transactions: 'new' }),
    apply: changeSegments((segment) => void (segment.abortedTransactions = () => [])),
  },
  {
    name: 'an upload has a wrong leader epoch, and the replicas still have the segment',
    breaks: ['tiers differ'],
    ...tieredRun({ localRetentionBytes: 1_000_000 }),
    apply: wrongEpoch,
  },
  {
    name: 'an upload has a wrong leader epoch, and the replicas have deleted the segment',
    breaks: ['epoch checkpoint differs from batches'],
    despite: ['epoch of a remote record'],
    ...tieredRun({ derivedFileFaults: true }),
    apply: wrongEpoch,
  },
  {
    name: 'a broker treats a failed upload of a tail as successful',
    breaks: ['restore failed'],
    ...tieredRun({ restore: true, segmentMs: 604_800_000 }),
    apply: () =>
      wrap(ReliableBucket.prototype, 'put', (original) => {
        return async function put(this: ReliableBucket, key, body) {
          if (!key.startsWith(tailsPrefix())) await original.call(this, key, body);
        };
      }),
  },
  {
    name: 'a checkpoint has a time that is a second after its records',
    breaks: ['restore lost records'],
    ...tieredRun({ restore: true, segmentMs: 604_800_000 }),
    apply: () =>
      wrap(SimClock.prototype, 'wall', (original) => {
        return function wall(this: SimClock) {
          const caller = new Error('caller').stack?.split('\n')[2];
          return original.call(this) + (caller?.includes('#runRound ') === true ? 1000 : 0);
        };
      }),
  },
  {
    name: 'a new active controller ignores the previous checkpoint',
    breaks: ['backup shrank'],
    ...tieredRun({ restore: true, segmentMs: 604_800_000, replicationFactor: 1, partitions: 3 }),
    faults: [controllerKill],
    apply: () =>
      wrap(ReliableBucket.prototype, 'get', (original) => {
        return function get(this: ReliableBucket, key, options) {
          if (!key.startsWith('checkpoint')) return original.call(this, key, options);
          return Promise.reject(new BucketError('notFound', key, 'the object does not exist'));
        };
      }),
  },
  {
    name: 'the local retention also deletes remote records',
    breaks: ['records deleted unexpectedly', 'committed record lost'],
    ...tieredRun({ retentionBytes: 50_000 }),
    apply: () =>
      wrap(PartitionLog.prototype, 'reconfigure', (original) => {
        return function reconfigure(this: PartitionLog, config) {
          original.call(this, { ...config, retentionBytes: config.localRetentionBytes });
        };
      }),
  },
  {
    name: 'the retention of both tiers keeps 10 % less than retention.bytes',
    breaks: ['records deleted unexpectedly'],
    faultMs: 30_000,
    ...tieredRun({
      brokers: 1,
      replicationFactor: 1,
      minInsyncReplicas: 1,
      retentionBytes: 8000,
      overrides: { 'log.retention.check.interval.ms': '100' },
    }),
    apply: () =>
      wrap(PartitionLog.prototype, 'reconfigure', (original) => {
        return function reconfigure(this: PartitionLog, config) {
          original.call(this, config.retentionBytes > 0 ? { ...config, retentionBytes: 7200 } : config);
        };
      }),
  },
];
