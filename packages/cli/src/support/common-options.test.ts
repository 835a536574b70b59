import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { keyValues, oneName, withClient, withCommonOptions } from './common-options.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-options-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function parse(...args: readonly string[]): Promise<unknown> {
  const silent = { writeErr: () => undefined, writeOut: () => undefined };
  const command = withCommonOptions(new Command('list')).exitOverride().configureOutput(silent);
  command.action(() => undefined);
  return (await command.parseAsync(args, { from: 'user' })).opts();
}

test('a non-numeric value for a numeric option is rejected before any request is sent', async () => {
  expect(await parse('--timeout', '100')).toMatchObject({ timeout: '100' });
  await expect(parse('--timeout', 'soon')).rejects.toThrow(
    "argument 'soon' is invalid. Expected a whole number, or a duration",
  );
});

test('command-line options take precedence over the --command-config file', async () => {
  const file = join(directory, 'client.properties');
  writeFileSync(file, 'bootstrap.servers=file:1\nrequest.timeout.ms=7\n');
  expect(await parse('--command-config', file)).toMatchObject({ bootstrapServer: 'file:1', timeout: '7' });
  const both = await parse('--command-config', file, '--bootstrap-server', 'typed:1');
  expect(both).toMatchObject({ bootstrapServer: 'typed:1', timeout: '7' });
});

test.each([
  ['a=1', [['a', '1']]],
  [
    'retention.ms=1,segment.ms=2',
    [
      ['retention.ms', '1'],
      ['segment.ms', '2'],
    ],
  ],
  ['cleanup.policy=compact,delete', [['cleanup.policy', 'compact,delete']]],
  [
    'a=[b=1,c=2],d=',
    [
      ['a', 'b=1,c=2'],
      ['d', ''],
    ],
  ],
])('%s is parsed into key-value pairs', (text, pairs) => {
  expect(keyValues([text], '--config').map(({ name, value }) => [name, value])).toEqual(pairs);
});

test('a value without a key is rejected', () => {
  expect(() => keyValues(['compact'], '--config')).toThrow('invalid --config "compact": expected key=value');
});

test('a name can be given as an argument or with its option', () => {
  expect(oneName('--topic', 'orders', undefined)).toBe('orders');
  expect(oneName('--topic', undefined, 'orders')).toBe('orders');
  expect(() => oneName('--topic', 'a', 'b')).toThrow('conflicting values: argument "a" and --topic "b"');
  expect(() => oneName('--topic', undefined, undefined)).toThrow(
    'missing argument: specify it directly or with --topic <value>',
  );
});

test('an unreachable cluster fails immediately on a terminal, but not in a script', async () => {
  const { isTTY } = process.stderr;
  onTestFinished(() => void (process.stderr.isTTY = isTTY));
  const run = (): Promise<string> =>
    withClient({ bootstrapServer: '127.0.0.1:1', timeout: '30000' }, async () => 'begun');
  process.stderr.isTTY = true;
  await expect(run()).rejects.toThrow('Cannot reach any broker at 127.0.0.1:1');
  process.stderr.isTTY = false;
  expect(await run()).toBe('begun');
});

const named = 'bootstrap.servers=prod:9092\r\n';

test.for([Buffer.from(`\ufeff${named}`), Buffer.from(`\ufeff${named}`, 'utf16le')])(
  'a client file with a byte order mark names its cluster (%#)',
  async (bytes) => {
    const file = join(directory, 'marked.properties');
    writeFileSync(file, bytes);
    expect(await parse('--command-config', file)).toMatchObject({ bootstrapServer: 'prod:9092' });
  },
);

test.each([
  ['', 'does not set bootstrap.servers'],
  ['bootstrap.servers=', 'does not set bootstrap.servers'],
  ['prod:9092\nclient.id=me', 'does not set bootstrap.servers'],
  ['metadata.broker.list=prod\nclient.id=me', 'does not set bootstrap.servers'],
  ['{ "address": "prod" }', 'does not set bootstrap.servers'],
  ['bootstrap.server=prod:9092', 'did you mean bootstrap.servers?'],
  ['bootstrap-server: prod:9092', 'did you mean bootstrap.servers?'],
  [`${named}security.protocl=SSL`, 'did you mean security.protocol?'],
  [`${named}ssl.trustore.location=ca.pem`, 'did you mean ssl.truststore.location?'],
])('the client file %j is rejected', async (content, message) => {
  const file = join(directory, 'misread.properties');
  writeFileSync(file, content);
  await expect(parse('--command-config', file)).rejects.toThrow(message);
});

test('a client file with only other known properties uses the default address', async () => {
  const file = join(directory, 'local.properties');
  writeFileSync(file, 'client.id=me\nbatch.size=16384\n');
  expect(await parse('--command-config', file)).toMatchObject({ bootstrapServer: 'localhost:9092', clientId: 'me' });
});
