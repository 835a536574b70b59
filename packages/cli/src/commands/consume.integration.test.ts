import { Kafka, type PlainRecord } from '@tidelog/client';
import { pause } from '@tidelog/base/testing';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';
import { startOrdersCluster } from '../testing/orders-cluster.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster();
  kafka = new Kafka(cluster.bootstrap);
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function fill(topic: string, values: readonly PlainRecord['value'][]): Promise<void> {
  await kafka.admin.createTopics({ [topic]: {} });
  const records = values.map((value) => ({ value }));
  await kafka.producer().send(topic, records);
}

/** Runs `tidelog consume` and returns its output. The simulated pipe takes `readMs` to drain after each write. */
async function consumed(line: string, readMs = 0): Promise<Buffer> {
  const pieces: Buffer[] = [];
  using _ = vi.spyOn(process.stdout, 'write').mockImplementation((piece) => {
    pieces.push(Buffer.from(piece));
    void pause(readMs).then(() => process.stdout.emit('drain'));
    return false;
  });
  await runCommand('consume', ...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return Buffer.concat(pieces);
}

test('binary values are written to a pipe unchanged', async () => {
  await fill('pictures', ['a', Buffer.from([0x89, 0xff]), 'b']);
  expect((await consumed('pictures --exit')).toString('latin1')).toBe('a\n\x89\xff\nb\n');
});

test('a topic is not reported as unknown if the broker cannot confirm that', async () => {
  await fill('unconfirmed', ['a']);
  cluster.intercept({ clientId: 'tidelog-consume', api: 'Metadata', times: 1, error: 'LEADER_NOT_AVAILABLE' });
  expect(String(await consumed('unconfirmed --exit'))).toBe('a\n');
});

test('a pipe reader that is slower than --timeout-ms still receives all records', async () => {
  await fill('many', Array<string>(600).fill('x'));
  let printed = 0;
  // On a busy machine the timeout can expire before the first record, so retry with a longer one.
  for (let ms = 200; printed === 0; ms *= 2) printed = (await consumed(`many --timeout-ms ${ms}`, ms + 50)).length;
  expect(printed).toBe(1200);
});

test('consuming from a deleted offset starts at the log start offset', async () => {
  await fill('cut', ['a', 'b', 'c']);
  await kafka.admin.deleteRecords({ cut: { 0: 1 } });
  expect(String(await consumed('cut --partition 0 --from 0 --exit'))).toBe('b\nc\n');
});

test('consume --from -N prints the last N records of each partition', async () => {
  const { kafka, run } = await startOrdersCluster();
  await kafka.producer().send('orders', { value: 'd', partition: 1 });
  const values = async (options: string): Promise<string[]> =>
    (await run(`consume orders --exit ${options}`)).split(/\s+/).filter(Boolean).toSorted();
  expect(await values('--from -2')).toEqual(['b', 'c', 'd']);
  expect(await values('--from -1 -p 0')).toEqual(['c']);
});
