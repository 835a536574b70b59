/**
 * Derives a reference time from the metadata log, which a broker uses to check its own wall clock.
 *
 * If another node is the active controller, its latest record carries an independent clock reading. If this node is the
 * active controller, its new records carry its own clock, so only records from before its election are used. Those are
 * weaker evidence, because they give only a lower bound on the current time and this node may have written them too.
 */
import type { ControllerTime } from '@tidelog/broker';
import type { MetadataLoader } from '@tidelog/metadata';
import type { RaftNode } from '@tidelog/raft';

export interface ControllerTimeDeps {
  readonly nodeId: number;
  readonly raft: Pick<RaftNode, 'state'>;
  readonly loader: Pick<MetadataLoader, 'lastLoadedEpoch' | 'lastLoadedTimestamp' | 'earlierTimestamp'>;
}

export function controllerTime({ nodeId, raft, loader }: ControllerTimeDeps): ControllerTime | undefined {
  // Raft has no state until it has been started, and it delivers no record before then.
  if (loader.lastLoadedEpoch < 0) return undefined;
  const { leaderId, leaderEpoch } = raft.state();
  // Return no time if there is no leader, as after this node resigns, or if no record of the current epoch has been
  // loaded yet.
  if (leaderId < 0 || leaderEpoch !== loader.lastLoadedEpoch) return undefined;
  if (leaderId === nodeId) return { source: 'previousController', time: loader.earlierTimestamp };
  return { source: 'otherNode', nodeId: leaderId, time: loader.lastLoadedTimestamp };
}
