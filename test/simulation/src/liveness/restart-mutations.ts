/** Mutations that cause an outage only while one node stays down. */
import { Cluster, KafkaError } from '@tidelog/client';
import { MetadataDelta, type MetadataImage } from '@tidelog/metadata';
import { Metadata, Produce, type ResponseOf } from '@tidelog/protocol';
import { StartupGate } from '@tidelog/server';
import type { ClusterSettings } from '../cluster/settings.ts';
import { onceSeen, redefine, together, wrap, type Mutation } from '../mutations/mutating.ts';

function withDeadNode(settings: Partial<ClusterSettings>): Pick<Mutation, 'faults' | 'faultMs' | 'settings'> {
  return { faults: [], faultMs: 1000, settings: (picked) => ({ ...picked, brokers: 3, deadNode: true, ...settings }) };
}

function dropInheritedEpochs(): () => void {
  return wrap(MetadataDelta.prototype, 'replay', (original) => {
    return function replay(this: MetadataDelta, record) {
      if (record.type !== 'registerBroker') return original.call(this, record);
      const { inheritedEpoch: _, ...registration } = record;
      return original.call(this, registration);
    };
  });
}

const crashVoidsEpoch: Mutation = {
  name: 'an interrupted start voids the synced epoch',
  breaks: ['majority does not serve'],
  ...withDeadNode({ flushBeforeAck: true, tiering: true }),
  apply: dropInheritedEpochs,
};

const stopVoidsEpoch: Mutation = {
  name: 'a stop signal during a start voids the clean shutdown',
  breaks: ['false loss reported'],
  ...withDeadNode({ flushBeforeAck: false }),
  apply: dropInheritedEpochs,
};

/** The disk needs a second for the write, and the first heartbeat does not wait for it. */
const unfencedBeforeSave: Mutation = {
  name: 'a broker is unfenced before it has saved its epoch',
  breaks: ['majority does not serve', 'false loss reported'],
  ...withDeadNode({ flushBeforeAck: true }),
  apply: (cluster) =>
    onceSeen(
      cluster,
      () => cluster.upNodes[0]?.node?.store.syncedEpoch,
      (syncedEpoch) =>
        wrap(Object.getPrototypeOf(syncedEpoch) as typeof syncedEpoch, 'save', () => {
          return async function save(this: typeof syncedEpoch, epoch) {
            cluster.scheduler.after(1000, cluster.scheduler.current, 'mutation', () => this.update(epoch));
          };
        }),
    ),
};

/** The broker serves once it has registered, and lists only the unfenced brokers if there are any. */
const servedWhileFenced: Mutation = {
  name: 'a starting broker lists only a dead broker',
  breaks: ['client stranded'],
  ...withDeadNode({ flushBeforeAck: true }),
  apply() {
    const { prototype } = StartupGate;
    const images = new WeakMap<StartupGate, MetadataImage>();
    return together(
      redefine(prototype, 'unfencing', function unfencing() {
        return this.registration;
      }),
      wrap(prototype, 'onMetadata', (original) => {
        return function onMetadata(this: StartupGate, image) {
          images.set(this, image);
          original.call(this, image);
        };
      }),
      wrap(prototype, 'guard', (original) => {
        return function guard(this: StartupGate, bound) {
          const handle: typeof bound.handle = async (request, context) => {
            const response = (await bound.handle(request, context)) as ResponseOf<typeof Metadata>;
            const brokers = response.brokers.filter(({ nodeId }) => !images.get(this)?.cluster.broker(nodeId)?.fenced);
            return brokers.length === 0 ? response : { ...response, brokers };
          };
          return original.call(this, bound.api === Metadata ? { ...bound, handle } : bound);
        };
      }),
    );
  },
};

const stalledByOfflinePartition: Mutation = {
  name: 'a producer sends nothing while one of its partitions is offline',
  breaks: ['liveness'],
  despite: ['partition without enough replicas'],
  ...withDeadNode({
    flushBeforeAck: true,
    partitions: 3,
    replicationFactor: 1,
    minInsyncReplicas: 1,
    loadClients: 1,
  }),
  apply: () =>
    wrap(Cluster.prototype, 'requestOnce', (original) => {
      return function requestOnce(this: Cluster, ...args: Parameters<typeof original>) {
        const partitions = this.metadata.image.topics.values().flatMap((topic) => topic.partitions);
        const isStalled = args[1] === Produce && partitions.some(({ leaderId }) => leaderId < 0);
        return isStalled ? Promise.reject(new KafkaError('NETWORK_EXCEPTION', 'stalled')) : original.apply(this, args);
      } as typeof original;
    }),
};

export const restartMutations: readonly Mutation[] = [
  crashVoidsEpoch,
  stopVoidsEpoch,
  unfencedBeforeSave,
  servedWhileFenced,
  stalledByOfflinePartition,
];
