import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { collectProperties } from './properties.ts';

test('config providers resolve passwords from environment variables and files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-secrets-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'kafka.properties'), 'password=hush');
  writeFileSync(join(directory, 'token'), 'abc');
  const file = `
    admin.token=\${directory:${directory}:token}
    sasl.jaas.config=Module required username="\${env:WHO}" password="\${file:${directory}/kafka.properties:password}";
    ssl.key.password=\${secrets:${directory}/kafka.properties:password}
    config.providers=secrets
    config.providers.secrets.class=org.apache.kafka.common.config.provider.FileConfigProvider
    super.users=\${NOT_OURS}`;
  const texts = collectProperties({ file, environment: { WHO: 'admin' } });
  expect(texts.get('admin.token')).toBe('abc');
  expect(texts.get('sasl.jaas.config')).toBe('Module required username="admin" password="hush";');
  expect(texts.get('ssl.key.password')).toBe('hush');
  expect(texts.get('super.users')).toBe('${NOT_OURS}');
});

test('a missing value or an unsupported config provider is an error', () => {
  const collect = (file: string) => () => collectProperties({ file, environment: {} });
  expect(collect('admin.token=${env:NOWHERE}')).toThrow(
    'admin.token: cannot resolve ${env:NOWHERE}: the variable or key does not exist',
  );
  expect(collect('admin.token=${file:/nowhere/x:y}')).toThrow('no such file');
  expect(collect('config.providers=vault\nconfig.providers.vault.class=org.example.Vault')).toThrow(
    'unsupported config provider',
  );
});
