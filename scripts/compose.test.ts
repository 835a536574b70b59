/** Checks the security defaults of docker-compose.yml. `compose-check.sh` tests the running cluster. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const compose = readFileSync(new URL('../docker-compose.yml', import.meta.url), 'utf8');

test('all ports are published only on the loopback address', () => {
  const lists = Array.from(compose.matchAll(/^ +ports:\s*(\[[^\]]*\]|.*)/gm), ([, list = '']) => list);
  const ports = lists.flatMap((list) => list.replaceAll(/[[\]'\s]/g, '').split(','));
  expect(ports).toContain('127.0.0.1:9092:9092');
  expect(ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
});

test('the object store, which has default credentials, publishes no port', () => {
  expect(readFileSync(new URL('../docker-compose.tiered.yml', import.meta.url), 'utf8')).not.toContain('ports:');
});

test('the admin token has no fixed default', () => {
  expect(compose.match(/KAFKA_ADMIN_TOKEN:.*/g)).toEqual(['KAFKA_ADMIN_TOKEN: ${ADMIN_TOKEN:-}']);
});
