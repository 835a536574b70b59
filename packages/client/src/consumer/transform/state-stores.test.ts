import { EndTxn, ErrorCode, Produce, TxnOffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../../serde/serde.ts';
import { topic } from '../../serde/topic.ts';
import { ScriptedBroker } from '../../testing/scripted-broker.ts';

const changelog = topic('changelog', { key: string, value: string });

/** Appends the letter of each message to the state's key `s`, one message per transaction. */
async function transform(broker: ScriptedBroker): Promise<void> {
  await using consumer = broker.kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.transform(
    broker.kafka.producer({ transactionalId: 'invoicer' }),
    (batch, _, state) => {
      for (const { value } of batch) state.set('s', `${state.get('s') ?? ''}${String(value)}`);
    },
    { state: changelog, maxMessages: 1 },
  );
}

async function start(): Promise<ScriptedBroker> {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'ab');
  return broker;
}

test('a change is in the changelog before the offset that depends on it, and the next worker restores it', async () => {
  const broker = await start();
  void broker.delayNext(Produce);
  await transform(broker);
  broker.append('orders-0', 'c');
  await transform(broker);
  expect(broker.writes).toEqual(
    [
      ['Produce changelog-0 a', 'TxnOffsetCommit orders-0@1', 'EndTxn commit'],
      ['Produce changelog-0 ab', 'TxnOffsetCommit orders-0@2', 'EndTxn commit'],
      ['Produce changelog-0 abc', 'TxnOffsetCommit orders-0@3', 'EndTxn commit'],
    ].flat(),
  );
});

test('the changes of an aborted batch are not applied', async () => {
  const broker = await start();
  broker.failNext(TxnOffsetCommit, ErrorCode.STALE_MEMBER_EPOCH);
  await transform(broker);
  expect(broker.writes.at(-3)).toBe('Produce changelog-0 ab');
});

test('the state is restored again after an unconfirmed commit', async () => {
  const broker = await start();
  broker.failNext(EndTxn, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.INVALID_TXN_STATE);
  void broker.delayNext(EndTxn, () => broker.commits.set('orders-0', { committedOffset: 1 }));
  await transform(broker);
  expect(broker.writes.at(-3)).toBe('Produce changelog-0 ab');
});

test.each<[string, (broker: ScriptedBroker) => unknown]>([
  ['has lost a record', (broker) => broker.truncate('changelog-0', 1)],
  ['has a foreign record', (broker) => broker.append('changelog-0', 'x')],
  ['has outlived the offsets', (broker) => broker.commits.clear()],
  [
    'was recreated and filled',
    (broker) => {
      broker.recreate('changelog');
      broker.append('changelog-0', 'xy');
    },
  ],
])('nothing is processed with a changelog that %s', async (_, change) => {
  const broker = await start();
  await transform(broker);
  change(broker);
  broker.append('orders-0', 'c');
  broker.writes.length = 0;
  await expect(transform(broker)).rejects.toMatchObject({ code: 'STATE_LOST' });
  expect(broker.writes).toEqual([]);
});
