import { expect, test } from 'vitest';
import { readArguments, runWithCluster } from './run-with-cluster.ts';

const variables = ['KAFKA_BOOTSTRAP_SERVERS'];

test.each([
  ['-- pytest -q', { command: ['pytest', '-q'] }],
  ['pytest --brokers 3', { command: ['pytest', '--brokers', '3'] }],
  ['--brokers 3 -- pytest -- -x', { brokers: 3, command: ['pytest', '--', '-x'] }],
  ['--port 9092 --operation-timeout-ms 90000 npm test', { port: 9092, operationTimeoutMs: 90_000 }],
  ['--env A --env B --setting a.b=c=d go test', { variables: [...variables, 'A', 'B'], settings: { 'a.b': 'c=d' } }],
])('parses the arguments "%s"', (typed, understood) => {
  expect(readArguments(typed.split(' '))).toMatchObject({ variables, ...understood });
});

test('prints help when no command is given, and rejects invalid options', () => {
  expect(readArguments([])).toBe('help');
  expect(readArguments(['--help'])).toBe('help');
  expect(() => readArguments(['--broker', '3', '--', 'x'])).toThrow("Unknown option '--broker'");
  expect(() => readArguments(['--setting', 'x', '--', 'x'])).toThrow('invalid --setting "x": expected key=value');
});

test('passes the bootstrap servers to the command and returns its exit code', async () => {
  const program = `
    const [host, port] = process.env.KAFKA_BOOTSTRAP_SERVERS.split(':');
    require('node:net').connect(port, host).on('connect', () => process.exit(7)).on('error', () => process.exit(1));
  `;
  const command = [process.execPath, '-e', program];
  expect(await runWithCluster({ brokers: 1, variables, settings: {}, command })).toBe(7);
});

test('--schema-registry passes the address of the registry to the command', async () => {
  const program = 'fetch(`${process.env.SCHEMA_REGISTRY_URL}/subjects`).then(({ status }) => process.exit(status))';
  const options = readArguments(['--schema-registry', process.execPath, '-e', program]);
  expect(options !== 'help' && (await runWithCluster(options))).toBe(200);
});

test('--topic sets the initial topics, and rejects more replicas than brokers', () => {
  expect(readArguments('--topic a,b:6 --topic c:1:1:compact x'.split(' '))).toMatchObject({
    topics: { a: {}, b: { partitions: 6 }, c: { replicationFactor: 1, config: { 'cleanup.policy': 'compact' } } },
  });
  expect(() => readArguments('--topic a:1:3 x'.split(' '))).toThrow('replicas must be an integer from 1 to 1');
});
