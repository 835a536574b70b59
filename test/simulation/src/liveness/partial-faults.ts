/**
 * Faults that leave a node half working, and the liveness scenarios that apply them. Network faults affect only the
 * links between hosts, so clients still reach the faulty node.
 */
import { assert, type Millis } from '@tidelog/base';
import { AlterPartition, BrokerHeartbeat, Fetch } from '@tidelog/protocol';
import { brokerPort, controllerPort, withoutOptionalFeatures, type ClusterSettings } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Fault } from '../faults/fault.ts';
import type { Volume } from '../world/sim-disk.ts';
import { healthyLink, type Link, type PacketFilter } from '../world/sim-link.ts';

/** Injects a fault into a node, and returns a function that repairs it. */
type PartialFault = (cluster: SimCluster, node: SimNode) => () => void;

export interface LivenessScenario {
  readonly name: string;
  /** The active controller, or a broker on another host. The fault hits all nodes on its host. */
  readonly target: 'broker' | 'controller';
  readonly inject: PartialFault;
  /** True if the operator moves leaderships to the node just after it has become faulty. */
  readonly promotes?: boolean;
  /** The limit for the sum of each partition's outages. */
  readonly maxDowntimeMs: Millis;
  /** The limit for the leader changes of each partition, and for those of the metadata quorum. */
  readonly maxLeaderChanges: number;
}

type Side = 'inbound' | 'outbound' | 'both';

function linksOf({ network, allNodes }: SimCluster, node: SimNode, side: Side): Link[] {
  const peers = allNodes.filter((other) => other.hostId !== node.hostId);
  return [
    ...(side === 'outbound' ? [] : peers.map((peer) => network.link(peer.hostName, node.hostName))),
    ...(side === 'inbound' ? [] : peers.map((peer) => network.link(node.hostName, peer.hostName))),
  ];
}

function onLinks(select: (cluster: SimCluster, node: SimNode) => Link[], impair: (link: Link) => void): PartialFault {
  return (cluster, node) => {
    const links = select(cluster, node);
    links.forEach(impair);
    return () => {
      for (const link of links) {
        Object.assign(link.settings, healthyLink);
        link.heal();
      }
    };
  };
}

function impair(side: Side, change: (link: Link) => void): PartialFault {
  return onLinks((cluster, node) => linksOf(cluster, node, side), change);
}

function drop(side: Side, filter: PacketFilter): PartialFault {
  return impair(side, (link) => link.drop(filter));
}

function requests(port: number, api?: { readonly key: number }): PacketFilter {
  return (packet) => packet.direction === 'request' && packet.port === port && (!api || packet.apiKey === api.key);
}

function responses(port: number, api: { readonly key: number }): PacketFilter {
  return (packet) => packet.direction === 'response' && packet.port === port && packet.apiKey === api.key;
}

const large: PacketFilter = ({ bytes }) => bytes > 1400;

/** Cuts the link to one other host in both directions. */
const lostPeer = onLinks(
  ({ network, nodes, allNodes }, node) => {
    const { hostId } = nodes.find((other) => other.hostId > node.hostId) ?? nodes[0] ?? node;
    return allNodes
      .filter((peer) => peer.hostId === hostId)
      .flatMap((peer) => [network.link(node.hostName, peer.hostName), network.link(peer.hostName, node.hostName)]);
  },
  (link) => link.cut(),
);

/** Also resets the node's connections, because only a new connection needs a lookup. */
function slowLookups(side: Side): PartialFault {
  const slow = impair(side, (link) => (link.settings.lookupMs = 30_000));
  return (cluster, node) => {
    if (node.owner !== undefined) cluster.network.resetSome(node.owner, 1);
    return slow(cluster, node);
  };
}

const disks = {
  'data disk': (node: SimNode) => node.dataVolumes,
  'metadata disk': (node: SimNode) => [node.metadataVolume],
  disks: (node: SimNode) => node.volumes,
};

function slowDevice(which: keyof typeof disks, faults: Partial<Volume['faults']>): PartialFault {
  return (_, node) => {
    for (const volume of disks[which](node)) Object.assign(volume.faults, faults);
    return () => {
      for (const volume of disks[which](node)) volume.heal();
      node.resume();
    };
  };
}

/** A disk fault that may stop the process. The operator restarts the node after the repair, if it needs a restart. */
function diskErrors(which: keyof typeof disks, fail: (volume: Volume) => void): PartialFault {
  return (_, node) => {
    node.activeDiskFaults++;
    disks[which](node).forEach(fail);
    return () => {
      const needsRestart = node.startedFull || node.hasFailedVolume;
      for (const volume of disks[which](node)) volume.heal();
      if (needsRestart) node.kill();
      node.start();
      node.activeDiskFaults--;
    };
  };
}

const fill = (volume: Volume): void => void (volume.isFull = true);
const fail = (volume: Volume): void => void (volume.faults.failed = true);

const pause: PartialFault = (_, node) => {
  node.pause();
  return () => node.resume();
};

function slowCpu(clockReadMs: Millis): PartialFault {
  return (_, { wall }) => {
    wall.clockReadMs = clockReadMs;
    return () => void (wall.clockReadMs = 0);
  };
}

/** Alternately injects a fault for `onMs` and repairs it for `offMs`. */
function intermittent(fault: PartialFault, { onMs, offMs }: { onMs: Millis; offMs: Millis }): PartialFault {
  return (cluster, node) => {
    const { scheduler } = cluster;
    let repair: (() => void) | undefined;
    const toggle = (): void => {
      repair?.();
      repair = repair === undefined ? fault(cluster, node) : undefined;
      next = scheduler.after(repair === undefined ? offMs : onMs, undefined, 'nemesis', toggle);
    };
    let next = scheduler.after(0, undefined, 'nemesis', toggle);
    return () => {
      scheduler.cancel(next);
      repair?.();
    };
  };
}

function onNodes(
  select: (cluster: SimCluster, node: SimNode) => readonly SimNode[],
  fault: PartialFault,
): PartialFault {
  return (cluster, target) => {
    const repairs = select(cluster, target).map((node) => fault(cluster, node));
    return () => repairs.forEach((repair) => repair());
  };
}

function onAllNodes(fault: PartialFault): PartialFault {
  return onNodes(({ allNodes }) => allNodes, fault);
}

export function onHost(fault: PartialFault): PartialFault {
  return onNodes((cluster, node) => cluster.hostOf(node), fault);
}

const unreachableListener = drop('inbound', requests(brokerPort));
const staleMetadata = drop('both', responses(controllerPort, Fetch));
const hungDisks = slowDevice('disks', { deviceMs: Infinity });

/** Brief stalls make the node switch to asynchronous writes. These then hang, so appends miss even the page cache. */
const hungWrites: PartialFault = (cluster, node) => {
  const hang = slowDevice('disks', { deviceMs: Infinity, blocksWrites: false });
  cluster.scheduler.after(1500, undefined, 'nemesis', () => void hang(cluster, node));
  return slowDevice('disks', { deviceMs: 400, blocksWrites: true })(cluster, node);
};

export const partialNetworkFaults: Readonly<Record<string, PartialFault>> = {
  'inbound links cut': impair('inbound', (link) => link.cut()),
  'outbound links cut': impair('outbound', (link) => link.cut()),
  'link to one peer cut': lostPeer,
  'inbound connections lost': drop('inbound', ({ direction }) => direction === 'request'),
  'outbound connections lost': drop('outbound', ({ direction }) => direction === 'request'),
  'broker listener unreachable': unreachableListener,
  'broker listeners of peers unreachable': drop('outbound', requests(brokerPort)),
  'controller listener unreachable': drop('inbound', requests(controllerPort)),
  'controller listeners of peers unreachable': drop('outbound', requests(controllerPort)),
  'replica Fetch responses lost outbound': drop('outbound', responses(brokerPort, Fetch)),
  'replica Fetch responses lost inbound': drop('inbound', responses(brokerPort, Fetch)),
  'metadata Fetch responses lost': staleMetadata,
  'heartbeat requests lost': drop('both', requests(controllerPort, BrokerHeartbeat)),
  'heartbeat responses lost': drop('both', responses(controllerPort, BrokerHeartbeat)),
  'AlterPartition requests lost': drop('both', requests(controllerPort, AlterPartition)),
  'large packets lost inbound': drop('inbound', large),
  'large packets lost outbound': drop('outbound', large),
  'slow lookups of peers': slowLookups('outbound'),
  'slow lookups by peers': slowLookups('inbound'),
};

const partialFaults: Readonly<Record<string, PartialFault>> = {
  ...partialNetworkFaults,
  'slow data disk': slowDevice('data disk', { deviceMs: 6000 }),
  'slow metadata disk': slowDevice('metadata disk', { deviceMs: 6000 }),
  'hung data disk': slowDevice('data disk', { deviceMs: Infinity }),
  'hung metadata disk': slowDevice('metadata disk', { deviceMs: Infinity }),
  'hung disks': hungDisks,
  'hung writes': hungWrites,
  'blocking appends': slowDevice('data disk', { deviceMs: 2000, blocksWrites: true }),
  'frozen file systems': slowDevice('disks', { deviceMs: Infinity, blocksWrites: true }),
  'full data disk': diskErrors('data disk', fill),
  'full metadata disk': diskErrors('metadata disk', fill),
  'failed data disk': diskErrors('data disk', fail),
  'failed metadata disk': diskErrors('metadata disk', fail),
  'slow CPU': slowCpu(40),
  'CPU starvation': intermittent(pause, { onMs: 7900, offMs: 100 }),
};

const targets = ['broker', 'controller'] as const;

/** A controller failover may fence the former controller, which can get its leaderships back before it is demoted. */
const limits = {
  broker: { maxDowntimeMs: 20_000, maxLeaderChanges: 2 },
  controller: { maxDowntimeMs: 20_000, maxLeaderChanges: 3 },
};

/** One host is faulty, and the cluster must work around it. */
export const permanentFaults: readonly LivenessScenario[] = [
  ...Object.entries(partialFaults).flatMap(([name, inject]) => {
    return targets.map((target) => ({ name: `${name} on the ${target}`, target, inject, ...limits[target] }));
  }),
  {
    name: 'election of a broker with stale metadata',
    target: 'broker',
    inject: staleMetadata,
    promotes: true,
    ...limits.broker,
  },
];

/** All nodes are equally slow, so no leader change can help. Writes are slow, and may time out. */
const uniformFaults: readonly LivenessScenario[] = Object.entries({
  'all data disks are slow': slowDevice('data disk', { deviceMs: 2500 }),
  'all data disks are very slow': slowDevice('data disk', { deviceMs: 6000 }),
  'all metadata disks are slow': slowDevice('metadata disk', { deviceMs: 300 }),
  'all links are slow': impair('outbound', (link) => (link.settings.latencyMs = 300)),
  'all CPUs are slow': slowCpu(2),
}).map(([name, fault]) => {
  return { name, target: 'broker', inject: onAllNodes(fault), maxDowntimeMs: Infinity, maxLeaderChanges: 0 };
});

/** A fault comes and goes, and leadership must not follow it. */
const intermittentFaults: readonly LivenessScenario[] = Object.entries({
  'briefly flapping listener': intermittent(unreachableListener, { onMs: 1500, offMs: 3000 }),
  'flapping listener': intermittent(unreachableListener, { onMs: 7000, offMs: 7000 }),
  'flapping disks': intermittent(hungDisks, { onMs: 7000, offMs: 7000 }),
}).flatMap(([name, inject]) => {
  return targets.map((target) => {
    return { name: `${name} on the ${target}`, target, inject, maxDowntimeMs: Infinity, maxLeaderChanges: 2 };
  });
});

export const livenessScenarios: readonly LivenessScenario[] = [
  ...permanentFaults,
  ...uniformFaults,
  ...intermittentFaults,
];

export function scenarioNamed(name: string): LivenessScenario {
  const found = livenessScenarios.find((scenario) => scenario.name === name);
  assert(found !== undefined, `unknown liveness scenario ${name}`);
  return found;
}

/**
 * The settings of a run without other faults. The probe is the only client, and all timeouts have their defaults.
 * Preferred leader elections are frequent, so that leadership would soon return to a node that is still faulty.
 */
const directedSettings = {
  ...withoutOptionalFeatures,
  brokers: 3,
  partitions: 3,
  loadClients: 0,
  flushBeforeAck: true,
  separateMetadataVolume: true,
  segmentBytes: 1_073_741_824,
  segmentMs: 604_800_000,
  overrides: { 'leader.imbalance.check.interval.seconds': '5' },
} satisfies Partial<ClusterSettings>;

/** Returns the options of a run in which the scenario's fault is the only one. */
export function directedRun(
  liveness: LivenessScenario,
  settings: Partial<ClusterSettings> = {},
): { liveness: LivenessScenario; faults: Fault[]; faultMs: Millis; settings: Partial<ClusterSettings> } {
  const overrides = { ...directedSettings.overrides, ...settings.overrides };
  // With hosts, the seed chooses the nodes, and there is a partition for each broker to lead.
  const { brokers, racks, dedicatedControllers, ...common } = directedSettings;
  const layout = settings.hosts === true ? { partitions: 9 } : { brokers, racks, dedicatedControllers };
  return { liveness, faults: [], faultMs: 1000, settings: { ...common, ...layout, ...settings, overrides } };
}
