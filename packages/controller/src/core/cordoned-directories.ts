/**
 * Checks for cordoned log directories (KIP-1066). A directory is cordoned by an operator or because its disk is nearly
 * full. An operator's cordon is binding. A nearly full directory still gets new replicas if there are too few others,
 * so that internal topics can be created. A replica in a cordoned directory is elected leader only if no ISR member in
 * an uncordoned directory is available.
 */
import { overrideOf } from '@tidelog/config';
import { DirectoryId, type BrokerImage, type MetadataImage, type PartitionImage } from '@tidelog/metadata';

export const cordonedKey = 'cordoned.log.dirs';

type Directories = Pick<BrokerImage, 'logDirs' | 'cordonedLogDirs'>;

/**
 * Returns true if the operator has cordoned all of the broker's log directories. The dynamic config is checked too, so
 * that `*` takes effect immediately, even for a broker that is down.
 */
export function isBrokerCordoned(image: MetadataImage, brokerId: number): boolean {
  if (hasCordonConfig(image, brokerId)) return true;
  return image.cluster.broker(brokerId)?.cordonedLogDirs.includes(DirectoryId.ALL_CORDONED) === true;
}

export function hasCordonConfig({ configs }: MetadataImage, brokerId: number): boolean {
  return overrideOf('broker', configs.broker(brokerId), cordonedKey)?.join() === '*';
}

/** Returns true unless all of the broker's log directories are cordoned. */
export function takesReplicas({ logDirs, cordonedLogDirs }: Directories): boolean {
  return logDirs.length === 0 || !logDirs.every((directory) => cordonedLogDirs.includes(directory));
}

/** Returns true if the broker's replica of the partition is in a log directory that is not cordoned. */
export function isReplicaUncordoned(
  { replicas, directories }: Pick<PartitionImage, 'replicas' | 'directories'>,
  broker: Directories & Pick<BrokerImage, 'id'>,
): boolean {
  if (broker.cordonedLogDirs.length === 0) return true;
  const directory = directories[replicas.indexOf(broker.id)] ?? '';
  return broker.logDirs.includes(directory) ? !broker.cordonedLogDirs.includes(directory) : takesReplicas(broker);
}
