import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';
import { addServer } from './server.ts';

const dryRun = (setting: string) => runCommand(addServer, 'server', '--dry-run', '--override', setting);

test('--dry-run accepts a valid configuration', async () => {
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await dryRun('log.retention.ms=1000');
  expect(log).toHaveBeenCalledWith('The configuration is valid.');
});

test.each([
  ['log.retention.ms', 'soon'],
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
  const run = (...flags: string[]) => runCommand(addServer, 'server', '--dry-run', ...settings, ...flags);
  using error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  await expect(run()).rejects.toThrow('/keys failed: HTTP status 503');
  await run('--allow-unreachable');
  expect(error).toHaveBeenCalledWith(expect.stringMatching(/^Warning: the JWKS request .* 503/));
  status = 404;
  await expect(run('--allow-unreachable')).rejects.toThrow('HTTP status 404');
});

test('the server does not start on a Node.js without zlib handles', () => {
  const change = "import zlib from 'node:zlib'; Object.defineProperty(zlib, 'createGunzip', { value: () => ({}) });";
  const main = join(import.meta.dirname, '../main.ts');
  const args = ['--conditions=source', '--import', `data:text/javascript,${change}`, main, 'server', '--no-format'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stdout + stderr).toContain(`Node.js ${process.version} is not supported: batch validation needs`);
  expect(status).toBe(1);
});
