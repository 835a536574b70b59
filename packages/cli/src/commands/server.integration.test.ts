import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';

const check = ['server', '--dry-run', '--override', 'log.dirs=data'];
const dryRun = (setting: string) => runCommand(...check, '--allow-unreachable', '--override', setting);

test('--dry-run accepts a valid configuration', async () => {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await dryRun('log.retention.ms=1000');
  expect(log).toHaveBeenCalledWith('The configuration is valid.');
});

test.each([
  [['listeners=PLAINTEXT://:9092'], 1],
  [['advertised.listeners=PLAINTEXT://one:9092'], 1],
  [['listeners=PLAINTEXT://:9092', 'http.listeners=http://localhost:8080'], 0],
  [['listeners.default.all.interfaces=true'], 0],
  [[], 0],
])('with %j, --dry-run warns %i times that other machines cannot scrape the node', async (settings, count) => {
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await runCommand(...check, ...settings.flatMap((setting) => ['--override', setting]));
  expect(error.mock.calls.filter(([line]) => String(line).includes('http.listeners'))).toHaveLength(count);
});

test.each([
  ['log.retention.ms', 'soon'],
  ['log.dirs', '"/nowhere/a,/nowhere/b"'],
  ['log.dirs', '/nowhere/data # the large disk'],
  ['metadata.log.dir', "'/nowhere'"],
  ['sasl.users.file', '/nowhere/users'],
  ['remote.storage.url', 's4://bucket'],
  ['remote.storage.url', 'file:///nowhere/bucket'],
])('--dry-run rejects %s=%s', async (key, value) => {
  await expect(dryRun(`${key}=${value}`)).rejects.toThrow(key);
});

test('--dry-run fetches the JWKS, and --allow-unreachable tolerates only an outage', async () => {
  let status = 503;
  await using provider = createServer((_, response) => void response.writeHead(status).end()).listen(0, '127.0.0.1');
  await once(provider, 'listening');
  const settings = [
    'listeners=PLAINTEXT://:9092,SASL_PLAINTEXT://:9094',
    'sasl.enabled.mechanisms=OAUTHBEARER',
    `sasl.oauthbearer.jwks.endpoint.url=http://127.0.0.1:${(provider.address() as AddressInfo).port}/keys`,
    'sasl.oauthbearer.expected.audience=kafka',
    'sasl.oauthbearer.expected.issuer=issuer',
  ].flatMap((setting) => ['--override', setting]);
  const run = (...flags: string[]) => runCommand(...check, ...settings, ...flags);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await expect(run()).rejects.toThrow('/keys failed: HTTP status 503');
  await run('--allow-unreachable');
  expect(error).toHaveBeenCalledWith(expect.stringMatching(/^Warning: the JWKS request .* 503/));
  status = 404;
  await expect(run('--allow-unreachable')).rejects.toThrow('HTTP status 404');
  const tlsUrl = `https://127.0.0.1:${(provider.address() as AddressInfo).port}`;
  const wrongTls = ['--override', `sasl.oauthbearer.jwks.endpoint.url=${tlsUrl}`];
  await expect(run('--allow-unreachable', ...wrongTls)).rejects.toThrow('SSL');
  const ownToken = [
    'inter.broker.listener.name=SASL_PLAINTEXT',
    'sasl.mechanism.inter.broker.protocol=OAUTHBEARER',
    `sasl.oauthbearer.token.endpoint.url=${import.meta.url}`,
  ].flatMap((setting) => ['--override', setting]);
  await expect(run(...ownToken)).rejects.toThrow("listener SASL_PLAINTEXT rejects the node's own token");
});

test.each([
  ['tolerates a proxy that never responds', '', /^Warning: cannot use .*tunnel timed out/m],
  ['fails on status 407 from a proxy', 'HTTP/1.1 407 Denied\r\n\r\n', /Command failed.*407 Denied/s],
])('--allow-unreachable %s', { timeout: 60_000 }, async (_, response, expected) => {
  await using proxy = createTcpServer((socket) => void socket.resume().write(response)).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const env = {
    NODE_USE_ENV_PROXY: '1',
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'secret',
  };
  const shortTimeout = "data:text/javascript,import https from 'node:https'; https.globalAgent.options.timeout = 50;";
  const node = ['--conditions=source', ...(response === '' ? ['--import', shortTimeout] : [])];
  const command = [...check, '--allow-unreachable', '--override', 'remote.storage.url=s3://bucket'];
  const args = [...node, join(import.meta.dirname, '../main.ts'), ...command];
  const exited = promisify(execFile)(process.execPath, args, { env, timeout: 50_000 });
  const output = await exited.then(({ stdout, stderr }) => stderr + stdout, String);
  expect(output).toMatch(expected);
  expect(exited.child.exitCode).toBe(response === '' ? 0 : 1);
});

test('the server does not start on a Node.js without zlib handles', () => {
  const change = "import zlib from 'node:zlib'; Object.defineProperty(zlib, 'createGunzip', { value: () => ({}) });";
  const main = join(import.meta.dirname, '../main.ts');
  const args = ['--conditions=source', '--import', `data:text/javascript,${change}`, main, 'server', '--no-format'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stdout + stderr).toContain(`Node.js ${process.version} is not supported: batch validation needs`);
  expect(status).toBe(1);
});

test.each([[[]], [['--dry-run']]])('without log.dirs, server %j fails and names the former default', (flags) => {
  const args = ['--conditions=source', join(import.meta.dirname, '../main.ts'), 'server', ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 50_000 });
  expect(stdout + stderr).toMatch(/log\.dirs must be set.*\/tmp\/kafka-logs/);
  expect(status).toBe(1);
});
