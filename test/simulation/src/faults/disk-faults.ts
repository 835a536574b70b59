/** Disk faults: slow and full disks, read and sync errors, corruption, and replacement by an empty disk. */
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { blankJournalSector } from '../world/journal-files.ts';
import type { Volume } from '../world/sim-disk.ts';
import { duration, healthyNode, pick, restartLater, type Fault, type FaultContext } from './fault.ts';

const slowDisk: Fault = {
  name: 'slow disk',
  inject(context) {
    const { random, later, note } = context;
    const node = healthyNode(context);
    const volume = pick(random, node?.volumes ?? []);
    if (node === undefined || volume === undefined) return false;
    const slowness = 5 * 10 ** (random.next() * 3);
    note(`${volume.mountPoint} of node ${node.id} is ${Math.round(slowness)} times slower`);
    volume.faults.slowness = slowness;
    later(duration(random, 10_000), () => (volume.faults.slowness = 1));
    return true;
  },
};

/** Picks one of the node's data volumes. Consumes no random number if there is only one. */
export function someDataVolume({ random }: FaultContext, node: SimNode | undefined): Volume | undefined {
  const volumes = node?.dataVolumes ?? [];
  return volumes.length > 1 ? pick(random, volumes) : volumes[0];
}

/**
 * Ends the fault after a random time. Also restarts the node, because a failed log directory stays offline until the
 * broker restarts.
 */
function restartAfterFault({ later, random }: FaultContext, node: SimNode, repair: () => void): void {
  node.activeDiskFaults++;
  later(duration(random, 10_000), () => {
    repair();
    node.kill();
    node.start();
    later(3000, () => node.activeDiskFaults--);
  });
}

const syncError: Fault = {
  name: 'sync error',
  inject(context) {
    const node = healthyNode(context);
    const volume = pick(context.random, node?.volumes ?? []);
    if (node === undefined || volume === undefined || node.activeDiskFaults > 0 || !context.budget.mayLose(node))
      return false;
    context.note(`fsync fails on ${volume.mountPoint} of node ${node.id}`);
    volume.faults.syncError = true;
    restartAfterFault(context, node, () => (volume.faults.syncError = false));
    return true;
  },
};

const readError: Fault = {
  name: 'read error',
  inject(context) {
    const node = healthyNode(context);
    const volume = pick(context.random, node?.volumes ?? []);
    if (node === undefined || volume === undefined || node.activeDiskFaults > 0 || !context.budget.mayLose(node))
      return false;
    context.note(`reads fail intermittently on ${volume.mountPoint} of node ${node.id}`);
    volume.faults.readError = true;
    restartAfterFault(context, node, () => (volume.faults.readError = false));
    return true;
  },
};

/**
 * Fills a disk temporarily. The broker must survive, and must recover without a restart once space is free. The
 * simulator restarts the broker only if it started while the disk was full, because it then could not open its logs.
 */
const diskFull: Fault = {
  name: 'disk full',
  inject(context) {
    const { random, later, note, budget } = context;
    const node = healthyNode(context);
    const volume = someDataVolume(context, node);
    if (node === undefined || volume === undefined || node.activeDiskFaults > 0) return false;
    if (!budget.mayLose(node, { restarts: false })) return false;
    note(`${volume.mountPoint} of node ${node.id} is full`);
    volume.isFull = true;
    later(duration(random, 10_000), () => {
      volume.isFull = false;
      if (!node.startedFull) return;
      node.kill();
      node.start();
    });
    return true;
  },
};

/** Replaces a data volume by an empty disk. The metadata log and quorum state are lost too if they share the volume. */
const replacedDisk: Fault = {
  name: 'replaced disk',
  inject(context) {
    const { later, note, random, budget } = context;
    const node = healthyNode(context);
    const volume = someDataVolume(context, node);
    if (node === undefined || volume === undefined) return false;
    const holdsMetadata = volume === node.metadataVolume;
    if ((holdsMetadata && !budget.mayLoseVoter(node)) || !budget.mayLose(node)) return false;
    note(`${volume.mountPoint} of node ${node.id} is replaced by an empty disk`);
    node.losePower(1);
    volume.replace();
    node.supervised = false;
    later(duration(random, 5000), () => {
      node.supervised = true;
      node.start();
    });
    return true;
  },
};

/**
 * Flips a bit in a segment during a power loss. If the broker detects the corruption, it takes the replica offline. In
 * either case, the simulated operator later deletes the replica's files so that the broker replicates the partition
 * again.
 */
const bitFlip: Fault = {
  name: 'bit flip',
  inject(context) {
    const { cluster, random, later, note, budget } = context;
    const node = healthyNode(context);
    if (node === undefined) return false;
    const replica = pick(random, [...(node.node?.broker?.broker.replicas.all() ?? [])]);
    if (replica === undefined) return false;
    const directoryOn = ({ mountPoint }: Volume): string => `${mountPoint}/${replica.topic}-${replica.partition}`;
    const volume = node.dataVolumes.find((one) => one.disk.stat(directoryOn(one)) !== undefined);
    if (volume === undefined) return false;
    const { disk } = volume;
    const directory = directoryOn(volume);
    const logs = disk.list(directory).filter((name) => name.endsWith('.log'));
    const path = `${directory}/${pick(random, logs)}`;
    const size = disk.stat(path)?.size ?? 0;
    if (size === 0 || cluster.corruption !== undefined || !budget.mayCorrupt(node, replica)) return false;
    const position = random.below(size);
    note(`a bit flips at position ${position} of ${path} on node ${node.id}, and the machine reboots`);
    node.activeDiskFaults++;
    node.losePower(1);
    cluster.corruption = { node, directory };
    if (disk.stat(path) !== undefined) disk.flipBit(path, { position, bit: random.below(8) });
    node.supervised = false;
    later(duration(random, 5000), () => {
      node.supervised = true;
      node.start();
      later(3000 + duration(random, 10_000), () => repairCorruption(cluster));
    });
    return true;
  },
};

/** A crashed broker finds a hole in its journal, which had the only copy of its newest records. No operator acts. */
const damagedJournal: Fault = {
  name: 'damaged journal',
  inject(context) {
    const { cluster, random, note, budget } = context;
    const node = healthyNode(context);
    const volume = someDataVolume(context, node);
    if (node === undefined || volume === undefined || node.activeDiskFaults > 0) return false;
    if (!cluster.settings.flushBeforeAck || !budget.mayLose(node)) return false;
    node.kill();
    const isDamaged = blankJournalSector(volume, (count) => random.below(count));
    note(`node ${node.id} crashes${isDamaged ? `, and a sector of the journal in ${volume.mountPoint} is lost` : ''}`);
    restartLater(context, node, 5000);
    return true;
  },
};

/** Acts as the operator: stops the broker, deletes the corrupt replica and restarts the broker. */
export function repairCorruption(cluster: SimCluster): void {
  const { corruption } = cluster;
  if (corruption === undefined || corruption.isRepaired !== undefined) return;
  const { node, directory } = corruption;
  cluster.note(`the operator removes ${directory} of node ${node.id}`);
  node.kill();
  for (const { mountPoint, disk } of node.dataVolumes) {
    // The replica may have moved to another volume in the meantime.
    const path = `${mountPoint}${directory.slice(directory.lastIndexOf('/'))}`;
    if (path === directory || cluster.settings.logDirMoves) disk.removeDirectory(path);
  }
  cluster.corruption = undefined;
  node.activeDiskFaults--;
  node.supervised = true;
  node.start();
}

export const diskFaults: readonly Fault[] = [
  slowDisk,
  syncError,
  readError,
  diskFull,
  replacedDisk,
  bitFlip,
  damagedJournal,
];
