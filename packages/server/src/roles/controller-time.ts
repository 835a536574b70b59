/**
 * What the metadata log says of the time, for a broker that judges its own wall clock. The newest record of the active
 * controller has the clock of another node. Where this node is the controller there is only what was written before it
 * was elected: that says how late it was at least, and may be this node's own word from an earlier time.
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
  const { leaderId, leaderEpoch } = raft.state();
  // In the epoch that this node led there is no leader after it has resigned.
  if (leaderId < 0 || leaderEpoch !== loader.lastLoadedEpoch) return undefined;
  if (leaderId === nodeId) return { saidBy: 'earlier controller', time: loader.earlierTimestamp };
  return { saidBy: 'another node', nodeId: leaderId, time: loader.lastLoadedTimestamp };
}
