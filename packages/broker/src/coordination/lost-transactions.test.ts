import { transactionTopic } from '@tidelog/base';
import { testSettings } from '@tidelog/config/testing';
import type { PeerConnections } from '@tidelog/net';
import { ErrorCode, type RequestOf, type ResolveTransactions } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { TestController } from '../testing/test-controller.ts';
import { resolveTransactions } from './lost-transactions.ts';

type Request = RequestOf<typeof ResolveTransactions>;

const topicId = 'SSSSSSSSSSSSSSSSSSSSSA';
const noResults = { errorCode: ErrorCode.NONE, activeProducerIds: [], completed: [], ongoing: [], decisions: [] };
const itemsPerRequest = 125;
const transactionOf = (producerId: number) => ({ producerId, producerEpoch: 0, startedAt: -1 });

/** Brokers 1 and 2 each coordinate one partition. */
function setUp(respond: (request: Request, brokerId: number) => object = () => ({})) {
  const controller = new TestController();
  controller.createTopic({ name: transactionTopic, topicId, replicas: [[1], [2]] });
  const peers: PeerConnections = {
    to: (brokerId) => ({
      send: (_api, request) => Promise.resolve({ ...noResults, ...respond(request as Request, brokerId) } as never),
      close: () => undefined,
    }),
  };
  const settings = testSettings({ 'socket.request.max.elements': 8 * itemsPerRequest });
  return { controller, deps: { peers, settings, replicas: controller } };
}

test('each coordinator aborts the transactions of the lost partitions before it is searched', async () => {
  const steps: string[] = [];
  const { deps } = setUp(({ coordinatorPartitions, lostPartitions }, brokerId) => {
    const action = lostPartitions.length > 0 ? 'aborts in' : 'searches';
    steps.push(`broker ${brokerId} ${action} ${coordinatorPartitions.join()}`);
    return {};
  });
  await resolveTransactions(deps, { transactions: [transactionOf(7)], lostPartitions: [{ topic: 't', partition: 0 }] });
  expect(steps).toEqual(['broker 1 aborts in 0', 'broker 1 searches 0', 'broker 2 aborts in 1', 'broker 2 searches 1']);
});

test('each result belongs to its own transaction, even if the query takes several requests', async () => {
  const { deps } = setUp((request, brokerId) => {
    if (brokerId === 2) return {};
    return request.transactions[0]?.producerId === 0
      ? { activeProducerIds: [0], ongoing: [0], decisions: [{ index: 1, isCommit: false }] }
      : { activeProducerIds: [itemsPerRequest], completed: [0], decisions: [{ index: 0, isCommit: true }] };
  });
  const transactions = Array.from({ length: itemsPerRequest + 1 }, (_, producerId) => transactionOf(producerId));
  const [first, second, last] = [0, 1, itemsPerRequest].map(transactionOf);
  const { activeProducerIds, progress, decisions } = await resolveTransactions(deps, { transactions });
  expect([...activeProducerIds]).toEqual([0, itemsPerRequest]);
  expect([...progress].flat()).toEqual([first, 'ongoing', last, 'completed']);
  expect([...decisions].flat()).toEqual([second, false, last, true]);
});

test('a query fails if one coordinator returns an error', async () => {
  const { deps } = setUp((_, brokerId) => (brokerId === 2 ? { errorCode: ErrorCode.NOT_COORDINATOR } : {}));
  await expect(resolveTransactions(deps, { producerIds: [7] })).rejects.toThrow('NOT_COORDINATOR');
});

test('a query fails if one coordinator has lost its leader', async () => {
  const { controller, deps } = setUp();
  controller.elect(topicId, 1, { leader: -1 });
  await expect(resolveTransactions(deps, { producerIds: [7] })).rejects.toThrow('COORDINATOR_NOT_AVAILABLE');
});
