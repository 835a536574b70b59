import { spawnSync } from 'node:child_process';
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
])('--dry-run rejects %s=%s', async (key, value) => {
  await expect(dryRun(`${key}=${value}`)).rejects.toThrow(key);
});

test('the server does not start on a Node.js without zlib handles', () => {
  const change = "import zlib from 'node:zlib'; Object.defineProperty(zlib, 'createGunzip', { value: () => ({}) });";
  const main = join(import.meta.dirname, '../main.ts');
  const args = ['--conditions=source', '--import', `data:text/javascript,${change}`, main, 'server', '--no-format'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stdout + stderr).toContain(`Node.js ${process.version} is not supported: batch validation needs`);
  expect(status).toBe(1);
});
