/**
 * Faults that change the voters of the metadata quorum (KIP-853). One fault removes one or two healthy voters, possibly
 * including the leader. The other replaces a controller's disk, so that the controller is no longer a voter. Afterward,
 * the simulated operator (workload/voter-operator.ts) or controller.quorum.auto.join.enable adds the missing voters
 * back.
 */
import type { SimNode } from '../cluster/sim-node.ts';
import { quorumLeader, allControllersAreVoters } from '../cluster/voters.ts';
import { duration, healthyNode, pick, type Fault, type FaultContext } from './fault.ts';

const voterRemoval: Fault = {
  name: 'voter removal',
  inject(context) {
    const { cluster, random, budget } = context;
    if (cluster.settings.quorum === 'static' || !allControllersAreVoters(cluster)) return false;
    const voters = cluster.allNodes.filter(({ isVoter }) => isVoter);
    const leader = quorumLeader(cluster);
    const first = leader !== undefined && random.next() < 0.4 ? leader : pick(random, voters);
    const others = voters.filter((voter) => voter !== first);
    // Only one change may be in progress, so the second removal is rejected or applied after the first.
    const second = random.next() < 0.3 ? pick(random, others) : undefined;
    budget.onVoterRemoval();
    for (const node of [first, second]) remove(context, node);
    return true;
  },
};

function remove({ admin, note }: FaultContext, node: SimNode | undefined): void {
  if (node?.directoryId === undefined) return;
  note(`the operator removes voter ${node.id}`);
  admin.removeVoter({ id: node.id, directoryId: node.directoryId }, (reply) =>
    note(`RemoveRaftVoter for ${node.id}: ${reply}`),
  );
}

/** Replaces a voter's metadata disk. Its replicas are lost too, unless the metadata log has its own volume. */
const replacedVoterDisk: Fault = {
  name: 'replaced voter disk',
  inject(context) {
    const { cluster, random, later, note, budget } = context;
    const node = healthyNode(context);
    if (cluster.settings.quorum === 'static' || node?.isVoter !== true || !budget.mayLoseVoter(node)) return false;
    const losesReplicas = !cluster.settings.separateMetadataVolume;
    if (!(losesReplicas ? budget.mayLose(node) : budget.mayDie(node))) return false;
    const volume = node.metadataVolume;
    note(`${volume.mountPoint} of voter ${node.id} is replaced by an empty disk`);
    // Cut the power only if the node is allowed to lose replicas anyway, and otherwise just kill it. A power loss could
    // destroy new replicas on the other volumes, because their directory entries may not be synced yet.
    if (losesReplicas) node.losePower(1);
    else node.kill();
    volume.replace();
    node.supervised = false;
    later(duration(random, 5000), () => {
      node.supervised = true;
      node.start();
    });
    return true;
  },
};

export const voterFaults: readonly Fault[] = [voterRemoval, replacedVoterDisk];
