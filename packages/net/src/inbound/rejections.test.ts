import { noMetrics, type Labels, type Metrics } from '@tidelog/base';
import {
  AddPartitionsToTxn,
  AlterConfigs,
  CreateTopics,
  EndTxn,
  ErrorCode,
  Heartbeat,
  lazyList,
  Produce,
  ShareFetch,
  type Api,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import { RejectedRequestError } from '../rejected-request-error.ts';
import { Rejections, structListsOf } from './rejections.ts';
import { startListener, until } from '../testing/wire.ts';

function rejectedIn(api: Api, request: object, response: object) {
  const rejections = new Rejections(api.name, request, (topicId) => (topicId === 'known-id' ? 'orders' : undefined));
  rejections.search(response, structListsOf(api.response.declaration.fields));
  return rejections.items;
}

/** Starts a listener that rejects the second and third partition of every Produce request. */
async function start({ large = false } = {}) {
  const counted: (Labels | undefined)[] = [];
  const metrics: Metrics = {
    ...noMetrics,
    counter: ({ name }) => ({
      add: (_, labels) => void (name === 'kafka_network_requestmetrics_errors_total' && counted.push(labels)),
    }),
  };
  const partitionResponses = lazyList([0, 1, 2], (index) => {
    const errorCode = index === 0 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.INVALID_RECORD;
    return { index, errorCode, errorMessage: 'no key', baseOffset: -1 };
  });
  const response = { responses: [{ name: 'orders', partitionResponses }] };
  const produce = handler(
    Produce,
    [9, 9],
    (_: undefined, { acks, transactionalId }, context) => {
      if (transactionalId === 'node') context.exemptFromQuotas();
      if (acks === 0) throw new RejectedRequestError('acksZeroFailure', 'failed', response);
      return response;
    },
    { large },
  );
  const { connect, log } = await startListener({ metrics, handlers: [bind(produce, undefined)] });
  const send = async (names: readonly string[], acks = -1): Promise<void> => {
    const client = connect();
    for (const name of names) client.produce(name, 0, acks);
    await until(() => client.closed || client.frames.length === names.length);
  };
  return { send, counted, warnings: () => log.lines.filter(({ level }) => level === 'warn') };
}

test.each([
  { large: false, acks: -1 },
  { large: true, acks: -1 },
  { large: false, acks: 0 },
])('a rejection is logged and counted once: %o', async ({ large, acks }) => {
  const { send, counted, warnings } = await start({ large });
  await send(['checkout'], acks);
  expect(counted).toEqual([{ request: 'Produce', error: 'INVALID_RECORD' }]);
  const fields = { clientId: 'raw', remoteAddress: '127.0.0.1', resource: 'checkout, orders-1', reason: 'no key' };
  expect(warnings()).toMatchObject([{ message: 'Produce was rejected with INVALID_RECORD', ...fields }]);
});

test('a noisy client is rate-limited, and does not hide another at the same address', async () => {
  const { send, counted, warnings } = await start();
  await send(Array.from({ length: 60 }, (_, n) => `noisy-${n}`));
  await send(['quiet']);
  expect(counted).toHaveLength(61);
  expect(warnings()).toMatchObject([{ resource: 'noisy-0, orders-1' }, { resource: 'quiet, orders-1' }]);
});

test('requests between nodes are not reported', async () => {
  const { send, counted, warnings } = await start();
  await send(['node']);
  expect([...counted, ...warnings()]).toEqual([]);
});

test('a top-level error names the subject of the request', () => {
  expect(rejectedIn(EndTxn, { transactionalId: 'checkout' }, { errorCode: ErrorCode.PRODUCER_FENCED })).toEqual([
    { error: 'PRODUCER_FENCED', resource: 'checkout' },
  ]);
});

test('a fenced producer of the older transaction protocol is named', () => {
  const resultsByPartition = [{ partitionIndex: 0, partitionErrorCode: ErrorCode.INVALID_PRODUCER_EPOCH }];
  const response = { resultsByTopicV3AndBelow: [{ name: 'orders', resultsByPartition }] };
  expect(rejectedIn(AddPartitionsToTxn, { v3AndBelowTransactionalId: 'checkout' }, response)).toMatchObject([
    { resource: 'checkout, orders-0' },
  ]);
});

test('a rejected acknowledgement is found', () => {
  const partitions = [
    { errorCode: 0, acknowledgeErrorCode: ErrorCode.INVALID_REQUEST, acknowledgeErrorMessage: 'gap' },
  ];
  expect(rejectedIn(ShareFetch, {}, { responses: [{ partitions }] })).toMatchObject([{ reason: 'gap' }]);
});

test('a rebalance and an existing topic are not rejections', () => {
  expect(rejectedIn(Heartbeat, {}, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS })).toBeUndefined();
  expect(rejectedIn(CreateTopics, {}, { topics: [{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }] })).toBeUndefined();
});

test('the message about an invalid setting is omitted', () => {
  const responses = [{ resourceName: '1', errorCode: ErrorCode.INVALID_CONFIG, errorMessage: 'Invalid value hush' }];
  expect(rejectedIn(AlterConfigs, {}, { responses })).toEqual([{ error: 'INVALID_CONFIG', resource: '1' }]);
});

test('a topic ID is reported as the name of the topic', () => {
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }];
  const responses = [{ topicId: 'known-id', partitions }];
  expect(rejectedIn(ShareFetch, { groupId: 'g' }, { responses })).toMatchObject([{ resource: 'g, orders-0' }]);
});
