/** Decides whether a starting broker may delete a log whose partition is no longer assigned to it. */
import type { Uuid } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

interface UnassignedLog {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The latest leader epoch in the log, or -1 if it is unknown. */
  readonly latestEpoch: number;
}

/**
 * Returns true if the balancer has replaced the broker, and the partition's replicas have every committed record of the
 * log. Any other unassigned log may be the only copy of some records.
 */
export function isReplacedLog(image: MetadataImage, brokerId: number, log: UnassignedLog): boolean {
  const partition = image.topics.partition(log.topicId, log.partition);
  if (partition === undefined || !image.balancer.lostBrokers.includes(brokerId)) return false;
  const { replicas, isr, uncleanEpoch } = partition;
  const isInSync = replicas.every((id) => isr.includes(id));
  const hasMissedUncleanElection = uncleanEpoch !== undefined && log.latestEpoch < uncleanEpoch;
  // The metadata does not record when a loss was accepted, so each one counts.
  const losses = image.acceptedLosses.get(log.topicId)?.objects ?? [];
  return isInSync && !hasMissedUncleanElection && !losses.some((loss) => loss.partition === log.partition);
}
