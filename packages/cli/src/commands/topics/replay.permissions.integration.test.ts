import { silentLogger } from '@tidelog/base';
import { Kafka, type Acl } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = { 'authorizer.class.name': authorizer, 'allow.everyone.if.no.acl.found': true };
  cluster = await createCluster({ settings });
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ source: {} });
  const records = Array.from({ length: 20 }, (_, n) => ({ key: n === 10 ? null : `${n}`, value: `${n}` }));
  await kafka.producer().send('source', records);
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function run(line: string): Promise<string> {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  using _ = vi.spyOn(console, 'error').mockImplementation((text: string) => console.log(text));
  await runCommand(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return log.mock.calls.flat().join('\n');
}

/** Denies one operation on a resource, until the result is disposed. */
async function deny(resource: string, operation: string): Promise<AsyncDisposable> {
  const acls = [
    `${resource} --allow-principal User:ANONYMOUS --operation All`,
    `${resource} --deny-principal User:ANONYMOUS --operation ${operation}`,
  ];
  const change = async (verb: string, count: number): Promise<void> => {
    for (const acl of acls) await run(`security acls ${verb} ${acl}`);
    await expect.poll((): Promise<Acl[]> => kafka.admin.describeAcls()).toHaveLength(count);
  };
  await change('create', acls.length);
  return { [Symbol.asyncDispose]: () => change('delete', 0) };
}

async function read(topic: string): Promise<number[]> {
  await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true });
  return (await Array.fromAsync(consumer)).map(({ value }) => Number(value));
}

const all = Array.from({ length: 20 }, (_, n) => n);

test.for([
  ['Write', '--transactional-id'],
  ['Read', '--group'],
  ['Delete', '--group'],
] as const)('without %s on %s, a replay is at least once and leaves no group', async ([operation, resource]) => {
  await kafka.admin.createTopics({ [operation]: {} });
  await using _ = await deny(`${resource} *`, operation);
  expect(await run(`topics replay source --to ${operation} --yes`)).toMatch(
    /warning: This replay is at least once.*Replayed 20 of 20 records to \w+, at least once\./s,
  );
  expect(await read(operation)).toEqual(all);
  expect(await kafka.admin.listGroups()).toEqual([]);
});

test('an at-least-once replay reports the records that it sent again to find a rejected one', async () => {
  await kafka.admin.createTopics({ table: { partitions: 3, config: { 'cleanup.policy': 'compact' } } });
  await using _transactions = await deny('--transactional-id *', 'Write');
  await run('security acls create --topic table --allow-principal User:ANONYMOUS --operation Read --operation Write');
  await expect.poll(() => kafka.admin.describeAcls()).toHaveLength(4);
  const output = await run('topics replay source --to table --yes --skip-rejected');
  await run('security acls delete --topic table --allow-principal User:ANONYMOUS --operation Read --operation Write');
  expect(output).toMatch(/Replayed 19 of 20 .* Skipped 1 rejected record\. Up to 20 are duplicated\./);
  expect(new Set(await read('table'))).toEqual(new Set(all.filter((n) => n !== 10)));
});
