/** Mutations of the rule that the crash of a syncing broker is not a loss. */
import { must } from '@tidelog/base';
import { LogState } from '@tidelog/log';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { replicaOf, stagedFault } from '../faults/staged-fault.ts';
import { faultsNamed, onceSeen, redefine, replaceGetter, together, type Mutation } from './mutating.ts';
import { Violation } from '../violation.ts';

const threeNodes = { brokers: 3, partitions: 1, replicationFactor: 3, minInsyncReplicas: 2 } as const;

const syncedEpochOf = ({ upNodes }: SimCluster) => upNodes[0]?.node?.store.syncedEpoch;

/** Only the stopped follower has all committed records, so the partition must wait for it. */
const powerLossOfLastLeader = stagedFault('power loss of the last leader', function* steps({ leader, followers }) {
  const follower = must(followers[0]);
  // A heartbeat must pass, with which the broker updates its synced epoch.
  yield 3000;
  follower.supervised = false;
  follower.stop(20_000, () => undefined);
  yield () => follower.state === 'down' && replicaOf(leader)?.inSyncReplicas.length === 1;
  leader.losePower(0);
  leader.start();
  yield () => leader.state === 'up';
  yield 1000;
  follower.supervised = true;
});

const falseClaim: Mutation = {
  name: 'a broker claims to have synced',
  breaks: ['leader completeness', 'acknowledged record lost', 'inconsistent offset', 'committed record lost'],
  faults: [powerLossOfLastLeader],
  settings: (picked) => ({ ...picked, ...threeNodes, replicationFactor: 2, flushBeforeAck: false }),
  apply: (cluster) =>
    onceSeen(
      cluster,
      () => syncedEpochOf(cluster),
      (syncedEpoch) =>
        together(
          replaceGetter(syncedEpoch, 'mayExist', () => false),
          redefine(LogState.prototype, 'requestedConfig', function requestedConfig() {
            return { ...this.config, flushBeforeAck: true };
          }),
        ),
    ),
};

/** Without other faults, every partition must accept writes again, and no election may be unclean. */
const twoOfThreeReturn = stagedFault('two of three nodes return', function* steps(stage) {
  const { cluster } = stage;
  const { views, scheduler } = cluster;
  if (!must(faultsNamed('cluster-wide power loss with a dead node')[0]).inject(stage)) return;
  const isUp = (id: number): boolean => cluster.upNodes.some((node) => node.id === id);
  const isServing = (): boolean => views.all().every(({ isr }) => isr.length === 2 && isr.every(isUp));
  yield () => cluster.upNodes.length === 2;
  const deadline = scheduler.now + 5000;
  yield () => isServing() || scheduler.now > deadline;
  if (!isServing() || views.elections.lastKnown > 0)
    cluster.fail(new Violation('offline after a power cut', 'two syncing nodes lack a cleanly elected leader'));
});

const claimIgnored: Mutation = {
  name: 'the crash of a syncing broker counts as a loss',
  breaks: ['offline after a power cut'],
  faults: [twoOfThreeReturn],
  settings: (picked) => ({ ...picked, ...threeNodes, flushBeforeAck: true }),
  apply: (cluster) =>
    onceSeen(
      cluster,
      () => syncedEpochOf(cluster),
      (syncedEpoch) => replaceGetter(syncedEpoch, 'previous', () => -1),
    ),
};

export const powerMutations: readonly Mutation[] = [falseClaim, claimIgnored];
