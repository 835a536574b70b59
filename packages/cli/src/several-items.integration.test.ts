/** Tests that a command which takes several items applies all of them. */
import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from './testing/formatted-nodes.ts';

const names = ['first', 'second'];
const records = [{ value: 'x' }];
let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  cluster = await createCluster({
    settings: { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' },
    topics: { first: { partitions: 2, records }, second: { partitions: 2, records } },
  });
  kafka = new Kafka(cluster.bootstrap);
  for (const name of names) {
    await kafka.admin.alterConsumerGroupOffsets(name, { first: 'earliest', second: 'earliest' });
    await kafka.queue(`${name}-jobs`).add('x');
  }
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function run(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return log.mock.calls.join('\n');
}

const offsetsOf = (groupIds: readonly string[]) => Promise.all(groupIds.map((id) => kafka.admin.committedOffsets(id)));

test.for([
  'topics offsets first second',
  'topics offsets --topic first --topic second',
  'disks list first second --json',
  'disks list --topic first --topic second --json',
  'groups describe first second --state',
  'groups describe --group first --group second --state',
  'queues list first-jobs second-jobs',
  'reassign generate --topic first --topic second --broker-list 1',
])('%s prints both items', async (line) => {
  const printed = await run(line);
  for (const name of names) expect(printed).toContain(name);
});

test('the group commands change each group, topic and partition', async () => {
  const groupIds = ['a', 'b'];
  const both = { 0: 0, 1: 0 };
  await run('groups reset-offsets a b --topic first:0,1 --topic second --to-earliest --execute');
  expect(await offsetsOf(groupIds)).toEqual(groupIds.map(() => ({ first: both, second: both })));
  await run('groups delete-offsets a --topic first:0,1 --topic second:1');
  expect(await offsetsOf(['a'])).toEqual([{ second: { 0: 0 } }]);
  await run('groups delete a b');
  expect(await offsetsOf(groupIds)).toEqual([{}, {}]);
});

test('delete-records deletes from each topic and partition', async () => {
  await kafka.admin.createTopics({ a: { partitions: 2 }, b: { partitions: 2 } });
  const toEach = [0, 1].map((partition) => ({ partition, value: 'x' }));
  for (const topic of ['a', 'b']) await cluster.produce(topic, toEach);
  await run('topics delete-records a:0,1 b --before end');
  const deleted = { 0: 1, 1: 1 };
  expect(await kafka.admin.listOffsets({ a: 'earliest', b: 'earliest' })).toEqual({ a: deleted, b: deleted });
});

test('each config is set and deleted, in a list and in a repeated option', async () => {
  const keys = ['flush.messages', 'index.interval.bytes', 'max.message.bytes'];
  const valuesOf = async (): Promise<unknown[]> => {
    const config = await kafka.admin.describeConfig({ topic: 'configured' });
    return keys.map((key) => config[key]?.value);
  };
  const set = (option: string, value: number): string =>
    `${option} ${keys[0]}=${value},${keys[1]}=${value} ${option} ${keys[2]}=${value}`;
  await run(`topics create configured ${set('--config', 5000)}`);
  await expect.poll(valuesOf).toEqual(['5000', '5000', '5000']);
  await run(`configs alter configured ${set('--add-config', 6000)}`);
  await expect.poll(valuesOf).toEqual(['6000', '6000', '6000']);
  await run(`configs alter configured --delete-config ${keys[0]},${keys[1]} --delete-config ${keys[2]}`);
  await expect.poll(valuesOf).not.toContain('6000');
});

test('each quota is set and deleted', async () => {
  const listed = (): Promise<string> => run('security quotas list --client app');
  const keys = ['consumer_byte_rate', 'producer_byte_rate'];
  await run(`security quotas set --client app ${keys.map((key) => `--add-config ${key}=1000`).join(' ')}`);
  for (const key of keys) await expect.poll(listed).toContain(key);
  await run(`security quotas set --client app ${keys.map((key) => `--delete-config ${key}`).join(' ')}`);
  await expect.poll(listed).not.toContain('byte_rate');
});

test('an ACL is created and deleted for each combination of the repeated options', async () => {
  const twice = (option: string, values = names): string => values.map((value) => `${option} ${value}`).join(' ');
  const selection = [
    ...['--topic', '--group', '--transactional-id', '--allow-principal', '--deny-principal'].map((one) => twice(one)),
    ...['--allow-host', '--deny-host'].map((option) => twice(option, ['10.0.0.1', '10.0.0.2'])),
    twice('--operation', ['Describe', 'All']),
  ].join(' ');
  const count = async (filter: string): Promise<number> =>
    (await run(`security acls list ${filter}`)).match(/ALLOW|DENY/g)?.length ?? 0;
  const perResource = 4 * 2 * 2;
  await run(`security acls create ${selection}`);
  await expect.poll(() => count(twice('--principal'))).toBe(6 * perResource);
  expect(await count(twice('--topic'))).toBe(2 * perResource);
  await run(`security acls delete ${selection}`);
  await expect.poll(() => count(twice('--principal'))).toBe(0);
});
