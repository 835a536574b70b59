/**
 * Checks whether the metadata quorum has the expected voters. Every controller should be a voter, under its current
 * directory ID.
 */
import type { Uuid } from '@tidelog/base';
import type { ClusterState } from './cluster-state.ts';
import type { SimNode } from './sim-node.ts';

export interface VoterKey {
  readonly id: number;
  readonly directoryId: Uuid;
}

export function voterName({ id, directoryId }: VoterKey): string {
  return `${id}:${directoryId}`;
}

/** Returns true if every running node's voter set is exactly the controllers with their current directory IDs. */
export function allControllersAreVoters({ allNodes, settings }: ClusterState): boolean {
  if (settings.quorum === 'static') return true;
  const wanted = allNodes
    .filter(({ isVoter }) => isVoter)
    .map(({ id, directoryId = '' }) => voterName({ id, directoryId }));
  const views = allNodes.flatMap(({ node }) => (node === undefined ? [] : [node.raft.state().voters]));
  return views.length > 0 && views.every((voters) => voters.map(voterName).join() === wanted.join());
}

/** Returns a running node that considers itself the quorum leader. */
export function quorumLeader({ allNodes }: ClusterState): SimNode | undefined {
  return allNodes.find(({ state, node }) => state === 'up' && node?.raft.state().role === 'leader');
}
