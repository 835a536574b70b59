/** Tests the limits of the exemption `recovery without a coordinator`, which random seeds rarely reach. */
import { must as defined, SeededRandom, transactionTopic } from '@tidelog/base';
import { expect, test, vi } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { endProcess } from '../faults/interruptions.ts';
import { must, startWatches } from '../run-steps.ts';
import { Application } from '../workload/application.ts';
import { Majority, type Partition } from './majority.ts';

const isOrders = ({ topic }: Partition): boolean => topic === 'orders';

/** Crashes the only replica of `orders` during a transaction, while the node of the only coordinator stays down. */
async function recoverWithoutCoordinator() {
  const random = new SeededRandom(1);
  const chosen = { brokers: 3, flushBeforeAck: false, tiering: true, overrides: {} };
  const settings = { ...pickSettings(random), ...withoutOptionalFeatures, ...chosen };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  startWatches(cluster, undefined);
  for (const node of cluster.nodes) node.start();
  const application = new Application({ cluster, random, name: 'writer', number: 1 });
  let isOpen = false;
  const write = async (): Promise<void> => {
    const { kafka } = application;
    const config = { 'min.insync.replicas': 1, 'remote.storage.enable': true };
    await kafka.admin.createTopics({
      orders: { assignment: [[1]], config },
      [transactionTopic]: { assignment: [[3]], config: { ...config, 'cleanup.policy': 'compact' } },
    });
    await kafka.producer({ transactionalId: 'writer' }).transaction(async (transaction) => {
      await transaction.send('orders', { value: 'open' });
      isOpen = true;
      await new Promise(() => undefined);
    });
  };
  await must(cluster, 'all nodes are up', () => cluster.upNodes.length === 3, 60_000);
  application.run(write, (error) => cluster.fail(error));
  await must(cluster, 'a transaction is open', () => isOpen, 60_000);

  const leader = defined(cluster.nodes[0]);
  const coordinator = defined(cluster.nodes[2]);
  endProcess(coordinator, 'SIGKILL', random);
  endProcess(leader, 'SIGKILL', random);
  const majority = new Majority(cluster, coordinator, random);
  expect(cluster.violation).toBeUndefined();
  expect(await majority.serve(isOrders)).toEqual([]);
  expect(cluster.exemptions.get('recovery without a coordinator')).toBe(1);
  const startCoordinator = async (): Promise<void> => {
    coordinator.start();
    const isBack = (): boolean => majority.partitions().every((partition) => partition.leader >= 0);
    await must(cluster, 'the coordinator is back', isBack, 60_000);
  };
  return { majority, startCoordinator, replicas: defined(leader.node?.broker).broker.replicas };
}

test('the partition serves once the coordinator is back', async () => {
  const { majority, startCoordinator } = await recoverWithoutCoordinator();
  await startCoordinator();
  expect(await majority.serve(isOrders)).toHaveLength(1);
});

test('detects the mutation: a leader does not serve after its recovery', async () => {
  const { majority, startCoordinator, replicas } = await recoverWithoutCoordinator();
  vi.spyOn(defined(replicas.tiering), 'onAssigned').mockReturnValue(false);
  await startCoordinator();
  await expect(majority.serve(isOrders)).rejects.toThrow('orders-0 has leader 1');
});

test('the exemption does not apply if the majority must serve the coordinator too', async () => {
  const { majority } = await recoverWithoutCoordinator();
  await expect(majority.serve(() => true)).rejects.toThrow('orders-0 has leader 1');
});
