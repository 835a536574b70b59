import { Readable } from 'node:stream';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster();
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function run(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using _ = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return log.mock.calls.flat().join('\n');
}

const read = (topic: string) => Array.fromAsync(kafka.consumer({ topics: [topic], stopAtEnd: true }));

test("a replay copies a consumer's matching dead letters without their headers, and leaves them in place", async () => {
  const deadLetter = 'failed';
  const replay = 'orders.billing.replay';
  await kafka.admin.createTopics({ orders: {}, [deadLetter]: {}, [replay]: {} });
  await kafka.producer().send(
    'orders',
    ['down', 'invalid', 'down'].map((value, n) => ({ key: `o-${n}`, value, headers: { trace: 't' } })),
  );
  await using consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.run(({ value }) => Promise.reject(new Error(`cause:${String(value)}`)), { attempts: 1, deadLetter });
  await kafka.producer().send(deadLetter, { value: 'cause:down, but not a dead letter' });
  const command = 'topics replay failed --contains cause:down --yes';
  expect(await run(`${command} --dry-run`)).toMatch(/Selected 2 dead letters.*2 +cause:down/s);
  await expect(run(command)).rejects.toThrow(`--to ${replay}`);
  await expect(run(`${command} --to failed`)).rejects.toThrow('into the same topic');
  await expect(run(`${command} --to missing`)).rejects.toThrow('Cannot describe topic missing');
  expect(await run(`${command} --to ${replay}`)).toMatch(/Replayed 2 of 2.*The dead letters remain/s);
  const copies = (await read(replay)).map(({ key, value, headers }) => [String(key), String(value), headers.toJSON()]);
  expect(copies).toEqual(['o-0', 'o-2'].map((key) => [key, 'down', { trace: 't' }]));
  expect(await read(deadLetter)).toHaveLength(4);
  expect((await kafka.admin.listGroups()).map(({ groupId }) => groupId)).toEqual(['billing']);
});

test('on a terminal, a replay prompts with its count, and copies nothing if the user declines', async () => {
  await kafka.admin.createTopics({ letters: {}, declined: {} });
  await kafka.producer().send('letters', { value: 'x', headers: { 'dead-letter-error': 'down' } });
  const input = Object.assign(Readable.from(['n\n']), { isTTY: true });
  const write = vi.fn<(text: string) => void>();
  using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue({ isTTY: true, write } as never);
  await expect(run('topics replay letters --to declined --json')).rejects.toThrow('nothing was replayed');
  expect(write).toHaveBeenCalledWith('Copy 1 dead letter to declined? [y/N] ');
  expect(await read('declined')).toEqual([]);
});
