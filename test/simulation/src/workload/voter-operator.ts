/**
 * Simulates an operator that keeps every controller in the voter set of a dynamic quorum (KIP-853). The operator polls
 * DescribeQuorum and makes one change at a time. It either removes a voter whose disk was replaced or adds a controller
 * that is not a voter. If necessary, it upgrades kraft.version first. It reads directory IDs from the nodes' disks, as
 * `tidelog storage info` does.
 */
import type { Millis } from '@tidelog/base';
import { AddRaftVoter, DescribeQuorum, ErrorCode, RemoveRaftVoter, UpdateFeatures } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { controllerListener, controllerPort } from '../cluster/settings.ts';
import { voterName, type VoterKey } from '../cluster/voters.ts';
import type { SimClient } from './sim-client.ts';

const catchUpMs: Millis = 4000;
const longestRestMs: Millis = 8000;

export class VoterOperator {
  readonly #client: SimClient;
  readonly #cluster: SimCluster;
  /** True while kraft.version is 0, which does not allow voter changes. */
  #isFixed: boolean;

  constructor(client: SimClient, cluster: SimCluster) {
    this.#client = client;
    this.#cluster = cluster;
    this.#isFixed = cluster.settings.quorum === 'upgraded';
  }

  start(): void {
    this.#client.spawn(async () => {
      for (;;) {
        await this.#client.sleep(100 + longestRestMs * this.#client.random.next() ** 2);
        await this.#reconcile();
      }
    });
  }

  async #reconcile(): Promise<void> {
    if (this.#isFixed) return await this.#raise();
    const voters = await this.#voters();
    if (voters === undefined) return;
    const wanted = this.#cluster.allNodes.filter(({ isVoter }) => isVoter);
    const stale = voters.find(({ id, directoryId }) =>
      wanted.some((n) => n.id === id && n.directoryId !== directoryId),
    );
    if (stale !== undefined) return await this.#remove(stale);
    const missing = wanted.find(({ id }) => voters.every((voter) => voter.id !== id));
    // A replaced disk has no directory ID until the node has started and formatted it.
    if (missing?.directoryId === undefined) return;
    await this.#add({ id: missing.id, directoryId: missing.directoryId });
  }

  async #voters(): Promise<readonly VoterKey[] | undefined> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await this.#client.call(DescribeQuorum, { topics });
    const partition = response?.topics[0]?.partitions[0];
    if (partition?.errorCode !== ErrorCode.NONE) return undefined;
    return partition.currentVoters.map(({ replicaId, replicaDirectoryId }) => {
      return { id: replicaId, directoryId: replicaDirectoryId };
    });
  }

  async #raise(): Promise<void> {
    this.#cluster.note('the operator upgrades kraft.version to 1');
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }];
    const response = await this.#client.call(UpdateFeatures, { timeoutMs: catchUpMs, featureUpdates });
    this.#cluster.note(`UpdateFeatures for kraft.version: ${response?.errorCode} ${response?.errorMessage ?? ''}`);
    this.#isFixed = response?.errorCode !== ErrorCode.NONE;
  }

  async #remove(voter: VoterKey): Promise<void> {
    this.#cluster.note(`the operator removes voter ${voterName(voter)}, whose disk was replaced`);
    const request = { clusterId: null, voterId: voter.id, voterDirectoryId: voter.directoryId };
    const response = await this.#client.call(RemoveRaftVoter, request);
    this.#cluster.note(`RemoveRaftVoter for ${voter.id}: ${response?.errorCode} ${response?.errorMessage ?? ''}`);
  }

  async #add(voter: VoterKey): Promise<void> {
    this.#cluster.note(`the operator adds voter ${voterName(voter)}`);
    const response = await this.#client.call(AddRaftVoter, {
      clusterId: null,
      timeoutMs: catchUpMs,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: [{ name: controllerListener, host: `n${voter.id}`, port: controllerPort }],
    });
    this.#cluster.note(`AddRaftVoter for ${voter.id}: ${response?.errorCode} ${response?.errorMessage ?? ''}`);
  }
}
