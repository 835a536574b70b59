import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request as forward, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { errorMessage, silentLogger } from '@tidelog/base';
import { SchemaRegistry, type Schema } from '@tidelog/schemas';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-schemas-'));
let cluster: TestCluster;
let other: TestCluster;
let registry: SchemaRegistry;
let target: SchemaRegistry;

beforeAll(async () => {
  [cluster, other] = await Promise.all([
    createCluster({ schemaRegistry: true }),
    createCluster({ schemaRegistry: true }),
  ]);
  registry = new SchemaRegistry(cluster.schemaRegistryUrl);
  target = new SchemaRegistry(other.schemaRegistryUrl);
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(async () => {
  await Promise.all([cluster.close(), other.close()]);
  rmSync(directory, { recursive: true });
});

/** Runs a command line, in which no argument has a space, and ends it as `main.ts` does. */
async function run(line: string, registryUrl = cluster.schemaRegistryUrl) {
  vi.stubEnv('XDG_CONFIG_HOME', directory);
  vi.stubEnv('KAFKA_BOOTSTRAP_SERVERS', line.startsWith('schemas') ? undefined : cluster.bootstrap);
  vi.stubEnv('SCHEMA_REGISTRY_URL', registryUrl);
  let stdout = '';
  let stderr = '';
  using _log = vi.spyOn(console, 'log').mockImplementation((text) => void (stdout += `${text}\n`));
  using _warn = vi.spyOn(console, 'warn').mockImplementation((text) => void (stderr += `${text}\n`));
  using _error = vi.spyOn(console, 'error').mockImplementation((text) => void (stderr += `${text}\n`));
  using _out = vi.spyOn(process.stdout, 'write').mockImplementation((text) => Boolean((stdout += String(text))));
  using _err = vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((stderr += String(text))));
  await runCommand(...line.split(' ')).catch((error: unknown) => {
    stderr += errorMessage(error);
    process.exitCode ||= 1;
  });
  const code = Number(process.exitCode ?? 0);
  process.exitCode = undefined;
  return { code, stdout, stderr };
}

async function output(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line);
  expect(code, stderr).toBe(0);
  return stdout;
}

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

function record(name: string, fields: Record<string, string>): Schema {
  const list = Object.entries(fields).map(([field, type]) => ({ name: field, type }));
  return { schemaType: 'AVRO', schema: JSON.stringify({ type: 'record', name, fields: list }) };
}

/** Forwards requests to a registry. `statusOf` can return a status to fail a request with. */
async function proxy(url: string, statusOf: (request: IncomingMessage) => number | undefined) {
  const server = createServer((request, response) => {
    const status = statusOf(request);
    const { method, headers } = request;
    if (status !== undefined) response.writeHead(status).end(JSON.stringify({ error_code: status, message: 'down' }));
    else
      request.pipe(
        forward(url + request.url, { method, headers }, (one) => one.pipe(response.writeHead(one.statusCode ?? 0))),
      );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

test('a schema is registered, listed, read, configured and deleted', async () => {
  const { schema } = record('Order', { id: 'long' });
  const { id } = JSON.parse(await output(`schemas register a/b ${file('order.avsc', schema)} --json`));
  expect(await output('schemas list')).toContain('a/b\n');
  expect(await output('schemas get a/b')).toBe(`${schema}\n`);
  expect(await output(`schemas get --id ${id}`)).toBe(`${schema}\n`);
  const configured = await output('schemas config a/b --compatibility FULL --mode READONLY --json');
  expect(JSON.parse(configured)).toEqual({ compatibility: 'FULL', mode: 'READONLY' });
  expect(await output('schemas config a/b --reset')).toMatch(/BACKWARD +global[^]*READWRITE +global/);
  expect(await output('schemas delete a/b 1')).toBe('Soft deleted version 1 of subject a/b.\n');
  expect(await output('schemas list a/b --deleted')).toMatch(new RegExp(`1 \\(deleted\\) +${id} +AVRO`));
  await output('schemas delete a/b --permanent');
  expect(await output('schemas list --deleted')).not.toContain('a/b');
  expect((await run(`schemas register a ${file('order.txt', schema)}`)).stderr).toContain('use --type');
});

test('check exits with 0 if compatible or new, 1 if incompatible, and 2 without a verdict', async () => {
  const first = file('first.avsc', record('Checked', { id: 'long' }).schema);
  const second = file('second.avsc', record('Checked', { id: 'long', coupon: 'string' }).schema);
  expect(await output(`schemas check checked ${first}`)).toContain('Subject checked is new');
  expect(await run(`schemas check checked ${file('bad.avsc', '{"type":"nope"}')}`)).toMatchObject({ code: 2 });
  await output(`schemas register checked ${first}`);
  expect(await output(`schemas check checked ${first}`)).toContain('is compatible');
  expect(await run(`schemas check checked ${second}`)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('coupon'),
  });
  expect(await run(`schemas check checked ${first} --command-config missing`)).toMatchObject({ code: 2 });
  using outage = await proxy(cluster.schemaRegistryUrl, () => 503);
  expect(await run(`schemas check checked ${first}`, outage.url)).toMatchObject({ code: 2, stdout: '' });
  using wrongPath = await proxy(cluster.schemaRegistryUrl, () => 404);
  expect(await run(`schemas check checked ${first}`, wrongPath.url)).toMatchObject({ code: 2, stdout: '' });
});

test("a profile's credentials go only to its own registry, unless the profile is named", async () => {
  const seen: string[] = [];
  using spy = await proxy(cluster.schemaRegistryUrl, ({ url, headers }) => {
    // Only the first page of each list counts.
    if (url === '/subjects') seen.push(atob(headers.authorization?.slice(6) ?? ''));
    return undefined;
  });
  const sasl = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=ada\nsasl.password=pw\n';
  await output(
    `profile create p --bootstrap-server b:1 --command-config ${file('p', sasl)} --set schema.registry.url=${spy.url}`,
  );
  await run('schemas list', '');
  await run('schemas list', spy.url);
  await run('schemas list --profile p', 'http://127.0.0.1:1');
  await run(`schemas list --command-config ${file('tls', sasl.replace('PLAINTEXT', 'SSL'))}`, spy.url);
  await output('profile alter p --set basic.auth.user.info=bob:a:b');
  await run('schemas list', '');
  expect(seen).toEqual(['ada:pw', '', 'ada:pw', '', 'bob:a:b']);
  expect(await output('profile describe p')).not.toContain('bob');
  await output('profile delete p');
});

describe('produce and consume', () => {
  const max = '9223372036854775807';

  test.each([
    ['avsc', record('Big', { id: 'long' }).schema, `{"id":${max}}`],
    ['proto', 'syntax = "proto3"; message Big { int64 id = 1; }', `{"id":"${max}"}`],
    ['json', '{"type":"object","properties":{"id":{"type":"integer"}}}', `{"id":${max}}`],
  ])('64-bit keys and values survive a round trip with a .%s schema', async (name, schema, printed) => {
    for (const part of ['key', 'value'])
      await output(`schemas register ${name}-${part} ${file(`big.${name}`, schema)}`);
    const both = '--key-schema --value-schema';
    await output(`produce ${name} {"id":${max}} --key {"id":${max}} ${both}`);
    const lines = `${await output(`consume ${name} --exit --json ${both}`)}{"key":{"id":${max}},"value":null}`;
    await output(`produce ${name} --json-lines --file ${file('lines', lines)} ${both}`);
    expect(await output(`consume ${name} --exit --key ${both}`)).toBe(
      `${`${printed}\t${printed}\n`.repeat(2)}${printed}\t\n`,
    );
    const rejected = await run(`produce ${name} {"id":1} {"id":true} --value-schema`);
    expect(rejected.stderr).toContain('cannot encode the value of record 2');
    expect(await output(`consume ${name} --exit --format %o`)).toBe('012');
  });

  test('logical types are readable, and a schema file can have comments', async () => {
    const total = { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } };
    const fields = [total, { name: 'day', type: { type: 'int', logicalType: 'date' } }];
    const schema = `// License\n${JSON.stringify({ type: 'record', name: 'Sale', fields })}`;
    await output(`schemas register sales-value ${file('sale.avsc', schema)}`);
    await output('produce sales {"total":19.9,"day":"2026-01-02"} --value-schema');
    expect(await output('consume sales --exit --value-schema')).toBe('{"total":"19.90","day":"2026-01-02"}\n');
  });

  test('a Protobuf message with a reference is selected by name', async () => {
    await output(
      `schemas register money ${file('money.proto', 'syntax = "proto3"; message Money { int32 cents = 1; }')}`,
    );
    const bill = 'syntax = "proto3"; import "money.proto"; message A {} message Bill { Money total = 1; }';
    await output(`schemas register bill ${file('bill.proto', bill)} --reference money.proto=money`);
    await output('produce bills {"total":{"cents":5}} --value-subject bill --value-message Bill');
    expect(await output('consume bills --exit --value-schema')).toBe('{"total":{"cents":5}}\n');
  });

  test('consume does not guess between two nested messages that a record fits', async () => {
    const nested = 'message M { map<int32, int32> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }';
    await output(`schemas register nested-value ${file('nested.proto', `syntax = "proto3"; ${nested}`)}`);
    await output('produce nested {"b":1} --value-message M.B');
    const guessed = await run('consume nested --exit --value-schema');
    expect(guessed).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('M.B or M.A') });
    expect(await output('consume nested --exit --value-message M.B')).toBe('{"b":1}\n');
  });

  test('consume stops at an invalid record after printing the earlier ones, or skips it on request', async () => {
    const id = await registry.register('numbers', { schemaType: 'AVRO', schema: '"int"' });
    for (const values of [`1 --value-schema-id ${id}`, 'plain', `3 --value-schema-id ${id}`])
      await output(`produce mixed ${values}`);
    const stopped = await run('consume mixed --exit --value-schema');
    expect(stopped).toMatchObject({ code: 1, stdout: '1\n', stderr: expect.stringContaining('offset 1 of mixed-0') });
    expect(await output('consume mixed --exit --value-schema --skip-message-on-error')).toBe('1\n3\n');
    expect(await run('consume mixed --exit --value-schema --group stopped')).toMatchObject({ code: 1 });
    expect(await output('consume mixed --exit --group stopped --format %o')).toMatch(/12$/);
  });

  test('in a share group, denied access uses up no delivery, and a skipped record is rejected', async () => {
    await registry.register('shared-value', { schemaType: 'AVRO', schema: '"int"' });
    for (const values of ['1 --value-schema', 'plain']) await output(`produce shared ${values}`);
    await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
    await kafka.admin.createTopics({
      'dlq.shared': { partitions: 1, config: { 'errors.deadletterqueue.group.enable': true } },
    });
    const config = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'dlq.shared' };
    await kafka.admin.alterConfig({ group: 'shared' }, config);
    const line = 'consume shared --share-group shared --value-schema --skip-message-on-error -n 2 --format %s#%d';
    using denying = await proxy(cluster.schemaRegistryUrl, () => 403);
    expect(await run(line, denying.url)).toMatchObject({ code: 1, stdout: '' });
    expect(await output(line)).toBe('1#1');
    expect(await output('consume dlq.shared -n 1 --format %o')).toBe('0');
  });

  test('consume waits for an unavailable registry, and never reports success without the records', async () => {
    await registry.register('waited-value', { schemaType: 'AVRO', schema: '"long"' });
    await output('produce waited 1 2 --value-schema');
    const line = 'consume waited --exit --value-schema --skip-message-on-error';
    using denying = await proxy(cluster.schemaRegistryUrl, () => 403);
    expect(await run(line, denying.url)).toMatchObject({ code: 1, stdout: '' });
    // The registry client makes five attempts, so the sixth request is the consumer's retry.
    let requests = 0;
    using flaky = await proxy(cluster.schemaRegistryUrl, () => (++requests <= 5 ? 503 : undefined));
    const waited = await run(line, flaky.url);
    expect(waited).toMatchObject({ code: 0, stdout: '1\n2\n', stderr: expect.stringContaining('retrying') });
    expect(waited.stderr).not.toContain('InvalidRecordError');
    using down = await proxy(cluster.schemaRegistryUrl, () => 503);
    let result = { code: 0 };
    // On a busy machine the timeout can expire before the first record, so retry with a longer one.
    for (let ms = 200; result.code === 0 && ms < 10_000; ms *= 2)
      result = await run(`${line} --timeout-ms ${ms}`, down.url);
    expect(result).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('waiting for the schema registry'),
    });
  });
});

describe('copy', () => {
  /** Selects the subjects with a prefix, because the tests share both registries. */
  const copy = (prefix: string, to = other.schemaRegistryUrl, from = cluster.schemaRegistryUrl): string =>
    `schemas copy --from ${from} --to ${to} --exclude (?!${prefix}).*`;
  const contents = async (one: SchemaRegistry, prefix: string) =>
    (await Array.fromAsync(one.allVersions())).filter(({ subject }) => subject.startsWith(prefix));
  const isImport = ({ method, url }: IncomingMessage) => method === 'POST' && url?.startsWith('/subjects') === true;

  async function put(
    one: SchemaRegistry,
    subject: string,
    schema: Schema,
    ids: { id: number; version: number; guid?: string },
  ) {
    await one.setMode(subject, 'IMPORT', { force: true });
    await one.register(subject, schema, ids);
    await one.deleteMode(subject);
  }

  test('copy preserves IDs, GUIDs, versions, references, deletions and settings in both directions', async () => {
    const guid = '01234567-89ab-cdef-0123-456789abcdef';
    await put(registry, 'all-z', record('Part', { id: 'int' }), { id: 500, version: 4, guid });
    const references = [{ name: 'Part', subject: 'all-z', version: 4 }];
    await registry.register('all-a', {
      ...record('Whole', { part: 'Part' }),
      references,
      metadata: { properties: { a: 'b' } },
    });
    await registry.register('all-a', record('Whole', {}));
    await registry.register('all-gone', { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Gone {}' });
    await Promise.all([registry.deleteVersion('all-a', 1), registry.deleteSubject('all-gone')]);
    await registry.deleteSubject('all-z');
    await registry.setConfig('all-a', { compatibility: 'FULL' });
    await registry.setConfig(undefined, { compatibility: 'FORWARD' });
    await target.setMode('all-a', 'READWRITE');
    expect(await output(`${copy('all')} --dry-run`)).toMatch(
      /^import all-z version 4 \(ID 500\)\nimport all-a[^]*Would make 9/,
    );
    expect(await contents(target, 'all')).toEqual([]);
    await output(copy('all'));
    const byName = async (one: SchemaRegistry) => new Set(await contents(one, 'all'));
    expect(await byName(target)).toEqual(await byName(registry));
    expect([await target.getConfig(), await target.getConfig('all-a')]).toEqual([
      { compatibility: 'FORWARD' },
      { compatibility: 'FULL' },
    ]);
    expect([await target.getMode('all-a'), await target.getMode('all-z')]).toEqual(['READWRITE', undefined]);
    expect(await output(copy('all'))).toBe('The target is up to date.\n');
    await target.register('all-new', record('New', {}));
    await output(copy('all', cluster.schemaRegistryUrl, other.schemaRegistryUrl));
    expect(await byName(registry)).toEqual(await byName(target));
  });

  test('copy warns about a version or a setting that was removed from the source after an earlier copy', async () => {
    await put(registry, 'undone', record('Undone', { id: 'int' }), { id: 540, version: 1 });
    await put(registry, 'undone', record('Undone', {}), { id: 541, version: 2 });
    await registry.setConfig('undone', { compatibility: 'NONE' });
    await output(copy('undone'));
    for (const permanent of [false, true]) await registry.deleteVersion('undone', 2, { permanent });
    await registry.deleteConfig('undone');
    expect(JSON.parse(await output(`${copy('undone')} --json`)).warnings).toEqual([
      'undone version 2 exists only in the target, and is kept',
      'the setting compatibility of subject undone exists only in the target, and is kept',
    ]);
  });

  test('copy accepts an ID whose schema the target has formatted differently', async () => {
    const json = (schema: string): Schema => ({ schemaType: 'JSON', schema });
    for (const subject of ['form-a', 'form-b'])
      await put(registry, subject, json('{"type":"string","title":"Name"}'), { id: 550, version: 1 });
    await put(target, 'form-a', json('{"title":"Name","type":"string"}'), { id: 550, version: 1 });
    const { changes, warnings } = JSON.parse(await output(`${copy('form')} --json`));
    expect(changes).toContain('import form-b version 1 (ID 550)');
    expect(warnings).toEqual([expect.stringContaining('ID 550 has GUID')]);
  });

  test('copy reports every conflict and writes nothing', async () => {
    const schema = (name: string) => record(name, {});
    for (const [index, name] of ['id', 'version', 'deleted', 'locked', 'fine'].entries())
      await put(registry, `clash-${name}`, schema(name), { id: 600 + index, version: 1 });
    await put(target, 'clash-other', schema('other'), { id: 600, version: 1 });
    await put(target, 'clash-version', schema('another'), { id: 700, version: 1 });
    await put(target, 'clash-deleted', schema('deleted'), { id: 602, version: 1 });
    await target.deleteSubject('clash-deleted');
    await target.setMode('clash-locked', 'READONLY');
    const before = await contents(target, 'clash');
    const { code, stdout } = await run(`${copy('clash')} --json`);
    expect(code).toBe(1);
    expect(JSON.parse(stdout).conflicts.toSorted()).toEqual([
      'clash-deleted version 1: it is soft deleted in the target, but not in the source',
      'clash-id version 1: ID 600 is a different schema in the target',
      'clash-version version 1: its ID is 601 in the source and 700 in the target',
      'subject clash-locked is in READONLY mode in the target',
    ]);
    expect(await contents(target, 'clash')).toEqual(before);
  });

  test('copy does not bind a reference to another schema that the target has under an excluded subject', async () => {
    await put(registry, 'excluded', record('Cash', { cents: 'long' }), { id: 800, version: 1 });
    await put(target, 'excluded', record('Cash', { dollars: 'long' }), { id: 800, version: 1 });
    const references = [{ name: 'Cash', subject: 'excluded', version: 1 }];
    await registry.register('bound', { ...record('Bound', { cash: 'Cash' }), references });
    expect(await run(copy('bound'))).toMatchObject({ code: 1, stderr: expect.stringContaining('does not include') });
  });

  test('copy restores the modes after a failure, after Ctrl-C, and in the run after it was killed', async () => {
    for (const name of ['one', 'two', 'three']) await registry.register(`modes-${name}`, record(name, {}));
    const modes = () => Promise.all(['one', 'two', 'three'].map((name) => target.getMode(`modes-${name}`)));
    const none = [undefined, undefined, undefined];
    using failing = await proxy(other.schemaRegistryUrl, (request) => (isImport(request) ? 403 : undefined));
    expect(await run(copy('modes', failing.url))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('cannot import'),
    });
    expect(await modes()).toEqual(none);
    using interrupting = await proxy(
      other.schemaRegistryUrl,
      (request) => void (isImport(request) && process.emit('SIGINT')),
    );
    expect(await run(copy('modes', interrupting.url))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('interrupted'),
    });
    expect([await modes(), (await contents(target, 'modes')).length]).toEqual([none, 1]);
    using killing = await proxy(other.schemaRegistryUrl, ({ method }) =>
      method === 'DELETE' && child.kill('SIGKILL') ? 503 : undefined,
    );
    const args = [
      '--conditions=source',
      join(import.meta.dirname, '../main.ts'),
      ...copy('modes', killing.url).split(' '),
    ];
    const child = spawn(process.execPath, args, { stdio: 'ignore' });
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
    expect(await modes()).toContain('IMPORT');
    await output(copy('modes'));
    expect([await modes(), (await contents(target, 'modes')).length]).toEqual([none, 3]);
  });
});

test('schemas delete removes only the given version, and nothing for version 0', async () => {
  await registry.setConfig('versions', { compatibility: 'NONE' });
  for (const type of ['int', 'long', 'double']) await registry.register('versions', record('Total', { total: type }));
  expect((await run('schemas delete versions 0')).stderr).not.toBe('');
  expect((await run('schemas delete versions 2 --permanent')).stderr).not.toBe('');
  expect(await registry.listVersions('versions')).toEqual([1, 2, 3]);
  await output('schemas delete versions 2');
  expect(await registry.listVersions('versions')).toEqual([1, 3]);
});
