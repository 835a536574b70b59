import { Readable } from 'node:stream';
import { Kafka, routeTo } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import { Metadata } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../kafka-tools.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

const dayMs = 86_400_000;
const patiently = { timeout: 60_000 };
let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await createCluster({ brokers: 2 });
  kafka = new Kafka(cluster.bootstrap);
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

/** Creates a topic on broker 2 with three records that are five days old, and one new record. */
async function fill(topic: string, config = {}): Promise<void> {
  await kafka.admin.createTopics({ [topic]: { assignment: [[2]], config } });
  const records = [5, 5, 5, 0].map((days) => ({ key: 'k', value: 'v', timestamp: Date.now() - days * dayMs }));
  await kafka.producer().send(topic, records);
  // The command may read the metadata from the other broker.
  const topicsOf1 = async () => (await kafka.cluster.request(routeTo.broker(1), Metadata, { topics: null })).topics;
  await expect.poll(topicsOf1, patiently).toContainEqual(expect.objectContaining({ name: topic }));
}

/** Returns the standard error output and the result. With a `response`, the command runs on a terminal. */
async function run(line: string, response?: string): Promise<string> {
  const lines: string[] = [];
  const isTTY = response !== undefined;
  const input = Object.assign(Readable.from([response ?? '']), { isTTY });
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  const output = { isTTY, write: (text: string) => lines.push(text) };
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue(output as never);
  using _log = vi.spyOn(console, 'log').mockImplementation((text: string) => void lines.push(text));
  using _error = vi.spyOn(console, 'error').mockImplementation((text: string) => void lines.push(text));
  const args = translateKafkaTool([...line.split(' '), '--bootstrap-server', cluster.bootstrap]);
  await runCommand(...args).catch((error: unknown) => lines.push(errorMessage(error)));
  // A notice about a slow request depends on the machine's load.
  return lines.filter((text) => !/^\W*(Still )?waiting/i.test(text)).join('\n');
}

const retentionOf = async (topic: string) => (await kafka.admin.describeConfig({ topic }))['retention.ms']?.value;
const threeOfFour = (topic: string) => `A retention of 3 days can delete about 3 of the 4 records of topic ${topic}`;

test('on a terminal, a retention that deletes records takes effect only after a confirmation', async () => {
  await fill('prompted');
  const line = 'configs alter prompted --add-config retention.ms=3d';
  for (const response of ['n\n', '\n', '']) {
    const output = await run(line, response);
    expect(output).toContain(threeOfFour('prompted'));
    expect(output).toContain('canceled: the configuration is unchanged');
  }
  expect(await retentionOf('prompted')).toBe(String(7 * dayMs));
  expect(await run(line, 'y\n')).toMatch(/Apply the change\?.*Configuration updated/s);
  await expect.poll(() => retentionOf('prompted'), patiently).toBe(String(3 * dayMs));
});

test.each([
  ['script', 'configs alter script', undefined],
  ['confirmed', 'configs alter confirmed --yes', 'n\n'],
  ['tool', 'kafka-configs --alter --topic tool', 'n\n'],
])('the change of topic %s warns without a prompt', async (topic, command, response) => {
  await fill(topic);
  const output = await run(`${command} --add-config retention.ms=3d`, response);
  expect(output).toContain(threeOfFour(topic));
  expect(output).toContain('Configuration updated.');
  expect(output).not.toContain('[y/N]');
});

test('a change that keeps all records, or that is invalid, has no warning', async () => {
  await fill('kept');
  expect(await run('configs alter kept --add-config retention.ms=5d1h', 'n\n')).toContain('Within a day');
  expect(await run('configs alter kept --add-config retention.ms=6d1h', 'n\n')).toBe('Configuration updated.');
  expect(await run('configs alter kept --add-config retention.ms=3d,segment.ms=x', 'n\n')).not.toContain('warning');
});

test('compaction and a failed estimate warn without a figure', async () => {
  await fill('vague');
  const warning = 'can delete existing records of topic vague.';
  expect(await run('configs alter vague --add-config cleanup.policy=compact', 'n\n')).toContain(warning);
  using _ = cluster.intercept({ clientId: 'tidelog-cli', api: 'ListOffsets', error: 'NOT_LEADER_OR_FOLLOWER' });
  expect(await run('configs alter vague --add-config retention.ms=6d', 'n\n')).toContain(warning);
});

test("a broker's default and a removed override warn about the topics that they apply to", async () => {
  await fill('inheriting');
  await fill('overriding', { 'retention.ms': -1 });
  const shorten = (entity: string) => run(`configs alter ${entity} --add-config log.retention.ms=3d`, 'n\n');
  for (const entity of ['--broker 2', '--entity-type brokers --entity-default']) {
    const output = await shorten(entity);
    expect(output).toContain(threeOfFour('inheriting'));
    expect(output).not.toContain('overriding');
  }
  expect(await shorten('--broker 1')).toBe('Configuration updated.');
  await kafka.admin.alterConfig({ broker: 2 }, { 'log.retention.ms': 3 * dayMs });
  const reset = () => run('configs alter overriding --delete-config retention.ms', 'n\n');
  const defaultOf2 = async () => (await kafka.admin.describeConfig({ broker: 2 }))['log.retention.ms']?.value;
  await expect.poll(defaultOf2, patiently).toBe(String(3 * dayMs));
  expect(await reset()).toContain(threeOfFour('overriding'));
});

test.each([
  ['declined', '', 'n\n', { prompts: true, bounds: {}, completed: 3 }],
  ['accepted', '', 'y\n', { prompts: true, bounds: { count: 1 }, completed: 1 }],
  ['forced', ' --yes', 'n\n', { prompts: false, bounds: { count: 1 }, completed: 1 }],
  ['scripted', '', undefined, { prompts: false, bounds: { count: 1 }, completed: 1 }],
])('queues retain warns before it deletes jobs: %s', async (name, flag, response, expected) => {
  const queue = kafka.queue(name);
  await queue.setRetention('completed', {});
  for (const value of ['a', 'b', 'c']) await queue.add(value);
  await using _ = queue.work(() => undefined);
  const completed = async () => (await queue.describe())?.completed;
  await expect.poll(completed, patiently).toBe(3);
  const command = `queues retain ${name} --state completed`;
  expect(await run(`${command} --all`, 'n\n')).toBe(`Changed the retention of completed jobs in queue ${name}.`);
  const output = await run(`${command} --count 1${flag}`, response);
  expect(output).toContain('warning: A limit of 1 deletes 2 of the 3 completed jobs.');
  expect(output.includes('[y/N]')).toBe(expected.prompts);
  expect((await queue.describe())?.retention.completed).toEqual(expected.bounds);
  await expect.poll(completed, patiently).toBe(expected.completed);
});

const deletions = {
  'topics delete': { line: (name: string) => `topics delete ${name}`, subject: '1 topic' },
  'topics delete-records': {
    line: (name: string) => `topics delete-records ${name} --before end`,
    subject: 'all records of',
  },
  'queues purge': { line: (name: string) => `queues purge ${name} --state waiting`, subject: 'all waiting jobs' },
  'queues delete': { line: (name: string) => `queues delete ${name}`, subject: 'queue' },
};

test.each(Object.entries(deletions))(
  '%s prompts only on a terminal and without --yes',
  async (command, { line, subject }) => {
    const isQueue = command.startsWith('queues');
    const create = async (suffix: string): Promise<string> => {
      const name = `${command.replace(' ', '-')}-${suffix}`;
      await (isQueue ? kafka.queue(name).add('a') : fill(name));
      await expect
        .poll(() => kafka.cluster.request(routeTo.broker(1), Metadata, { topics: null }), patiently)
        .toMatchObject({ topics: expect.arrayContaining([expect.objectContaining({ name })]) });
      return name;
    };
    const done = /^(Deleted|Removed 1 |.* now starts at offset 4)/;
    const name = await create('prompted');
    const declined = await run(line(name), 'n\n');
    expect(declined).toContain(`Permanently delete ${subject}`);
    expect(declined).toContain('canceled: nothing was deleted');
    if (isQueue) expect(await kafka.queue(name).describe()).toMatchObject({ waiting: 1 });
    else expect(await kafka.admin.listOffsets({ [name]: 'earliest' })).toEqual({ [name]: { 0: 0 } });
    expect((await run(line(name), 'y\n')).split('[y/N] \n')[1]).toMatch(done);
    expect(await run(`${line(await create('forced'))} --yes`, 'n\n')).toMatch(done);
    expect(await run(line(await create('scripted')))).toMatch(done);
  },
);

test('kafka-topics deletes without a prompt', async () => {
  await fill('obsolete');
  expect(await run('kafka-topics --delete --topic obsolete', 'n\n')).toBe('Deleted topic obsolete.');
});
