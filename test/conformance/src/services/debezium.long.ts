/** Runs the guide's read-only table on the changes that Debezium captures from PostgreSQL. */
import { writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { delimiter } from 'node:path';
import { runInThisContext } from 'node:vm';
import { Kafka, nullable, topic } from '@tidelog/client';
import { formatProperties } from '@tidelog/config';
import { toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { codeBlocks } from '../support/documented-commands.ts';
import { Operator } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

interface Example {
  readonly cdc: ReturnType<typeof topic>;
  readonly customers: Iterable<[{ id: bigint }, { after: { name: string } | null }]>;
}

/** Runs the guide's code, and leaves its table open until the client closes. */
function runExample(kafka: Kafka): Promise<Example> {
  const [code] = codeBlocks('docs/develop/stateful-processing.md', 'Read-only tables', 'ts');
  const body = `${code.replace('await using', 'const')} return { cdc, customers };`;
  const source = stripTypeScriptTypes(`async ({ kafka, topic, nullable }) => {\n${body} }`);
  return (runInThisContext(source) as (scope: object) => Promise<Example>)({ kafka, topic, nullable });
}

function startPostgres(operator: Operator, port: number): AsyncDisposable {
  const args = [
    '-t',
    '-o',
    'wal_level=logical',
    'sh',
    '-c',
    'export -p | grep " PG" > pg.env; until [ -e stop ]; do sleep 1; done',
  ];
  const environment = { PGPORT: String(port) };
  const server = new BackgroundProcess({ program: toolPath('postgres'), args, cwd: operator.directory, environment });
  return {
    async [Symbol.asyncDispose]() {
      writeFileSync(operator.path('stop'), '');
      await server.exited;
    },
  };
}

function startDebezium(operator: Operator, bootstrap: string, port: number): BackgroundProcess {
  const worker = {
    'bootstrap.servers': bootstrap,
    listeners: 'http://127.0.0.1:0',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'offset.storage.file.filename': 'offsets',
    'plugin.discovery': 'service_load',
  };
  const connector = {
    name: 'shop',
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'plugin.name': 'pgoutput',
    'topic.prefix': 'shop',
    'database.hostname': 'localhost',
    'database.port': port,
    'database.dbname': 'postgres',
    'database.user': 'debezium',
    'database.password': 'secret',
  };
  writeFileSync(operator.path('worker.properties'), formatProperties(worker));
  writeFileSync(operator.path('connector.properties'), formatProperties(connector));
  const flags = ['-XX:TieredStopAtLevel=1', '-cp', toolPath('kafka-connect') + delimiter + toolPath('debezium')];
  const args = [
    ...flags,
    'org.apache.kafka.connect.cli.ConnectStandalone',
    'worker.properties',
    'connector.properties',
  ];
  return new BackgroundProcess({ program: 'java', args, cwd: operator.directory });
}

test(
  'a table with 64-bit keys equals the database after a snapshot, updates and deletes',
  requireTools('debezium', 'kafka-connect', 'postgres'),
  async () => {
    const [port = 0] = await freePorts(1);
    await using cluster = await startCluster({ brokers: 1 });
    using operator = new Operator(cluster.bootstrap);
    await using _postgres = startPostgres(operator, port);
    const sql = (text: string) => operator.run(`. ./pg.env; psql --no-align --tuples-only --command "${text}"`);
    await operator.waitFor('test -s pg.env');
    await sql(`
    create user debezium superuser password 'secret';
    create table customers (id bigint primary key, name text);
    insert into customers select 1234567890123456700 + n, 'name ' || n from generate_series(1, 100) n`);
    await operator.run('tidelog topics create shop.public.customers --partitions 3 --config cleanup.policy=compact');
    using _debezium = startDebezium(operator, cluster.bootstrap, port);
    await using kafka = new Kafka(cluster.bootstrap);
    const { cdc, customers } = await runExample(kafka);
    const rows = () =>
      Array.from(customers, ([{ id }, { after }]) => `${id}|${after?.name}\n`)
        .sort()
        .join('');
    const query = 'select id, name from customers order by id';
    await expect.poll(rows, pollOptions).toBe(await sql(query));

    await sql(`
    delete from customers where id % 10 = 0;
    update customers set id = id + 1000 where id % 10 = 1;
    alter table customers add column city text;
    update customers set name = 'moved', city = 'Oslo' where id % 10 = 2`);
    await expect.poll(rows, pollOptions).toBe(await sql(query));
    const records = await Array.fromAsync(kafka.consumer({ topics: [cdc], stopAtEnd: true }));
    expect(records.filter(({ value }) => value === null)).toHaveLength(20);
  },
);
