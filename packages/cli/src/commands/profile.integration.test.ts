import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { withCommonOptions } from '../support/common-options.ts';
import { profileFile } from '../support/profiles.ts';
import { printed } from '../testing/orders-cluster.ts';

const home = mkdtempSync(join(tmpdir(), 'tidelog-profiles-'));
beforeAll(() => void vi.stubEnv('XDG_CONFIG_HOME', home));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

test('a profile supplies the connection, but its credentials never go to another address', async () => {
  const shown = async (...args: string[]): Promise<unknown> => {
    const command = withCommonOptions(new Command()).action(() => undefined);
    await command.parseAsync(args, { from: 'user' });
    return JSON.parse(JSON.stringify(command.opts()));
  };
  const jaas = String.raw`sasl.jaas.config=PlainLoginModule required username="alice" password="hu\\sh";`;
  const sasl = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', jaas].flatMap((one) => ['--set', one]);
  await printed('profile', 'create', 'test', '--bootstrap-server', 'test:1');
  await printed('profile', 'create', 'prod', '--bootstrap-server', 'prod:1', ...sasl);
  expect(statSync(profileFile('prod')).mode & 0o077).toBe(0);
  expect(await printed('profile', 'describe')).toContain('sasl.jaas.config=(hidden)');
  expect(await printed('profile', 'list')).toMatch(/prod +\* +SASL_PLAINTEXT +prod:1/);
  expect(await shown()).toMatchObject({ bootstrapServer: 'prod:1', sasl: { password: String.raw`hu\sh` } });
  expect(await shown('--profile', 'test')).toMatchObject({ bootstrapServer: 'test:1' });
  expect(await shown('--bootstrap-server', 'other:1')).not.toHaveProperty('sasl');
  await expect(shown('--profile', '../test')).rejects.toThrow('invalid profile name');
  await printed('profile', 'delete', 'prod');
  expect(await shown()).toMatchObject({ bootstrapServer: 'localhost:9092' });
});
