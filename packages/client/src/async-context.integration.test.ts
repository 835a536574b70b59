import { AsyncLocalStorage } from 'node:async_hooks';
import { SeededRandom, silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { json, Kafka, string, topic } from './index.ts';
import { mechanismOf } from './sasl.ts';
import { eventually } from './testing/share-groups.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster()));
afterAll(() => servers.close());

const caller = new AsyncLocalStorage<string>();
const client = (): Kafka => new Kafka({ brokers: servers.bootstrap, logger: silentLogger });

/** Creates callbacks that record the contexts in which they run. */
function recorder() {
  const seen = new Set<string>();
  const note = (name: string) => (): void => void seen.add(`${name} in ${caller.getStore()}`);
  const expectSeen = (...all: string[]) => eventually(() => expect(seen).toEqual(new Set(all)));
  return { note, expectSeen };
}

test("a worker's callbacks run in the context of work(), and one job cannot change it for another", async () => {
  const { note, expectSeen } = recorder();
  await using kafka = client();
  const queue = kafka.queue('jobs');
  const handler = async ({ value, signal }: { value: unknown; signal: AbortSignal }): Promise<void> => {
    note('handler')();
    caller.enterWith('job');
    if (value === 'hangs') await new Promise(() => signal.addEventListener('abort', note('abort')));
  };
  const adding = caller.run('add', () => queue.addBulk([{ value: 'hangs' }, { value: 'ends' }]));
  const worker = caller.run('work', () =>
    queue.work(handler, { concurrency: 2, closeTimeoutMs: 0, onCompleted: note('onCompleted') }),
  );
  await adding;
  await expectSeen('handler in work', 'onCompleted in work');
  await caller.run('close', () => worker.close());
  await expectSeen('handler in work', 'onCompleted in work', 'abort in work');
});

test("a client's callbacks run in the context of its constructor", async () => {
  const { note, expectSeen } = recorder();
  const options = {
    brokers: () => (note('brokers')(), servers.bootstrap),
    logger: Object.freeze({ ...silentLogger, warn: note('logger') }),
    requestListener: { onCompleted: note('onCompleted') },
  };
  await using kafka = caller.run('new', () => new Kafka(options));
  await caller.run('request', () => kafka.admin.listTopics());
  kafka.cluster.logger.warn({}, 'warning');
  await expectSeen('brokers in new', 'logger in new', 'onCompleted in new');
});

test('each step of a custom SASL mechanism runs in the context in which it was passed in', async () => {
  const { note, expectSeen } = recorder();
  function* authenticate(): Generator<Buffer, void, Buffer> {
    note('first')();
    note(String(yield Buffer.from('request')))();
  }
  const mechanism = caller.run('new', () => mechanismOf({ mechanism: 'CUSTOM', authenticate }, new SeededRandom(1)));
  const steps = mechanism.authenticate({ host: 'localhost', port: 9092 });
  expect(await steps.next()).toMatchObject({ value: Buffer.from('request') });
  await steps.next(Buffer.from('response'));
  await expectSeen('first in new', 'response in new');
});

test('the partitioner runs in the context of each send, even if the record waits for metadata', async () => {
  const { note, expectSeen } = recorder();
  await using creator = client();
  await creator.admin.createTopics({ partitioned: {} });
  await using kafka = client();
  const producer = kafka.producer({ partitioner: ({ value }) => (note(String(value))(), 0) });
  await Promise.all(['a', 'b'].map((value) => caller.run(value, () => producer.send('partitioned', { value }))));
  await expectSeen('a in a', 'b in b');
});

test.for(['consumer', 'shareConsumer'] as const)("a %s's callbacks run where they were passed in", async (group) => {
  const { note, expectSeen } = recorder();
  await using kafka = client();
  await kafka.admin.createTopics({ [group]: {} });
  await kafka.admin.alterConfig({ group }, { 'share.auto.offset.reset': 'earliest' });
  const options = { group, topics: [group], onAssigned: note('onAssigned') };
  const consumer = caller.run('new', () =>
    group === 'consumer' ? kafka.consumer({ ...options, from: 'earliest' }) : kafka.shareConsumer(options),
  );
  void caller.run('run', () => consumer.run(note('handler')));
  await caller.run('send', () => kafka.producer().send(group, { value: 'a' }));
  await expectSeen('onAssigned in new', 'handler in run');
});

test('a consumer calls a listener that its options inherit from a class', async () => {
  const { note, expectSeen } = recorder();
  class Options {
    readonly group = 'inherited';
    readonly topics = ['inherited'];
    onAssigned(): void {
      note(this.group)();
    }
  }
  await using kafka = client();
  await kafka.admin.createTopics({ inherited: {} });
  void caller.run('new', () => kafka.consumer(new Options())).run(() => undefined);
  await expectSeen('inherited in new');
});

test("a share message's signal aborts in the context of its handler", async () => {
  const { note, expectSeen } = recorder();
  await using kafka = client();
  await kafka.admin.createTopics({ aborted: {} });
  await kafka.admin.alterConfig({ group: 'aborted' }, { 'share.auto.offset.reset': 'earliest' });
  await kafka.producer().send('aborted', { value: 'a' });
  const consumer = kafka.shareConsumer({ group: 'aborted', topics: ['aborted'], closeTimeoutMs: 0 });
  const handler = async ({ signal }: { signal: AbortSignal }): Promise<void> => {
    note('handler')();
    await new Promise(() => signal.addEventListener('abort', note('abort')));
  };
  void caller.run('run', () => consumer.run(handler));
  await expectSeen('handler in run');
  await caller.run('close', () => consumer.close());
  await expectSeen('handler in run', 'abort in run');
});

test("a table's callbacks do not run in the context of a write", async () => {
  const { note, expectSeen } = recorder();
  await using kafka = client();
  const serde = json<number>();
  const value = { ...serde, deserialize: () => (note('deserialize')(), 1) };
  const options = { create: true, onChange: note('option') };
  const table = await caller.run('table', () => kafka.table(topic('prices', { key: string, value }), options));
  caller.run('onChange', () => table.onChange(note('listener')));
  await caller.run('send', () => kafka.producer().send('prices', { key: 'pizza', value: '1' }));
  await expectSeen('deserialize in table', 'option in table', 'listener in onChange');
});
