/** Faults that give the balancer a cause: the operator's requests, and disks that other programs fill. */
import { defaultReplication } from '../cluster/settings.ts';
import { duration, healthyNode, pick, type Fault, type FaultContext } from './fault.ts';
import { someDataVolume } from './disk-faults.ts';

const drain: Fault = {
  name: 'drain',
  inject({ cluster, admin, random, note, later }) {
    const { brokers, replicationFactor } = cluster.settings;
    // New topics need uncordoned brokers, and a delayed request can cordon a broker at any time. All drains of a run
    // are therefore for one broker, which the topics can spare.
    if (brokers <= Math.max(replicationFactor, defaultReplication.replicationFactor)) return false;
    const brokerId = 1 + (cluster.settings.partitions % brokers);
    note(`the operator drains broker ${brokerId}`);
    if (random.next() >= 0.5) admin.configureBroker(undefined, 'balancer.throttled.rate', '2000000');
    admin.alterBalancer({ drainBrokers: [brokerId] });
    if (random.next() < 0.7)
      later(duration(random, 30_000), () => admin.configureBroker(brokerId, 'cordoned.log.dirs', null));
    return true;
  },
};

const rebalance: Fault = {
  name: 'rebalance',
  inject({ admin, note }) {
    note('the operator requests a rebalance');
    admin.alterBalancer({ rebalance: true });
    return true;
  },
};

/** Adds a replica to any topic, including internal topics and queues, or removes it again. */
const replicationFactorChange: Fault = {
  name: 'replication factor change',
  inject(context) {
    const { cluster, admin, random, note } = context;
    const topic = pick(random, topicsOf(context));
    if (topic === undefined) return false;
    const initial = (topic.startsWith('__') ? defaultReplication : cluster.settings).replicationFactor;
    // The loss budget relies on a replica that a corruption has not hit.
    if (initial === 1) return false;
    const replicationFactor = initial + random.below(2);
    note(`the operator sets the replication factor of ${topic} to ${replicationFactor}`);
    admin.alterBalancer({ replicationFactors: [{ topic, replicationFactor }] });
    return true;
  },
};

const cancellation: Fault = {
  name: 'balancer cancellation',
  inject({ admin, note }) {
    note("the operator cancels the balancer's intentions");
    admin.alterBalancer({ cancelAll: true });
    return true;
  },
};

const pause: Fault = {
  name: 'balancer pause',
  inject({ admin, random, note, later }) {
    note('the operator pauses the balancer');
    admin.configureBroker(undefined, 'balancer.mode', 'paused');
    later(duration(random, 5000), () => admin.configureBroker(undefined, 'balancer.mode', null));
    return true;
  },
};

/** The disk stays that full after the other faults, until `BalancerCheck` frees it. */
const fillingDisk: Fault = {
  name: 'filling disk',
  inject(context) {
    const node = healthyNode(context);
    const volume = someDataVolume(context, node);
    if (node === undefined || volume === undefined) return false;
    const usage = pick(context.random, [0.5, 0.79, 0.87, 0.91]) ?? 0;
    context.note(`other programs fill ${volume.mountPoint} of node ${node.id} to ${usage}`);
    volume.fillTo(usage);
    return true;
  },
};

function topicsOf({ cluster }: FaultContext): string[] {
  const image = cluster.upNodes[0]?.node?.broker?.broker.replicas.image;
  return [...(image?.topics.byName.keys() ?? [])].sort();
}

export const balancerFaults: readonly Fault[] = [
  drain,
  rebalance,
  replicationFactorChange,
  cancellation,
  pause,
  fillingDisk,
];
