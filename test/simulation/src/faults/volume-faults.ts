/**
 * A fault in which one of a broker's log directories fails. The broker must keep running with the remaining directories
 * (KIP-112, KIP-858).
 */
import { someDataVolume } from './disk-faults.ts';
import { duration, healthyNode, type Fault } from './fault.ts';

/**
 * Fails all I/O on a volume until the operator repairs or replaces the volume and restarts the broker. The broker may
 * exit only if the volume holds the metadata log. If the broker restarts before the repair, it must start with the
 * remaining volumes.
 */
const failedVolume: Fault = {
  name: 'failed volume',
  inject(context) {
    const { cluster, random, later, note, budget } = context;
    const node = healthyNode(context);
    const volume = someDataVolume(context, node);
    if (node === undefined || volume === undefined || node.activeDiskFaults > 0) return false;
    const holdsMetadata = volume === node.metadataVolume;
    if ((holdsMetadata && !budget.mayLoseVoter(node)) || !budget.mayLose(node)) return false;
    note(`${volume.mountPoint} of node ${node.id} fails`);
    if (holdsMetadata) node.activeDiskFaults++;
    volume.faults.failed = true;
    later(duration(random, 20_000), () => {
      // Never replace the metadata disk in a dynamic quorum. The voters may have changed since this fault started, so
      // losing one may no longer be safe.
      const isReplaced = random.next() < 0.4 && !(holdsMetadata && cluster.settings.quorum !== 'static');
      note(`${volume.mountPoint} of node ${node.id} is ${isReplaced ? 'replaced by an empty disk' : 'repaired'}`);
      node.kill();
      volume.faults.failed = false;
      if (isReplaced) volume.replace();
      node.supervised = true;
      node.start();
      if (holdsMetadata) later(3000, () => node.activeDiskFaults--);
    });
    return true;
  },
};

export const volumeFaults: readonly Fault[] = [failedVolume];
