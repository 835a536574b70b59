/** Checks the defaults of the Compose files. `npm run test:all -- long compose` tests the running cluster. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

interface Service {
  readonly image?: string;
  readonly restart?: string;
  readonly ports?: readonly string[];
  readonly environment?: Readonly<Record<string, unknown>>;
}

function servicesOf(file: string): (Service & { readonly name: string })[] {
  const text = readFileSync(new URL(`../${file}`, import.meta.url), 'utf8');
  const { services } = parse(text, { merge: true }) as { services: Record<string, Service> };
  return Object.entries(services).map(([name, service]) => ({ name, ...service }));
}

const base = servicesOf('docker-compose.yml');
const tiered = servicesOf('docker-compose.tiered.yml');

test('all ports are published only on the loopback address', () => {
  const published = base.flatMap(({ ports = [] }) => ports);
  expect(published).toContain('127.0.0.1:8090:8090');
  expect(published.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
});

test('every broker serves the schema registry, and the first one on its well-known port', () => {
  const brokers = base.filter(({ name }) => name.startsWith('broker-'));
  const listeners = brokers.map(({ environment }) => environment?.['KAFKA_SCHEMA_REGISTRY_LISTENERS']);
  expect(listeners).toEqual(Array(3).fill('http://0.0.0.0:8081'));
  expect(brokers[0]?.ports).toContain('127.0.0.1:8081:8081');
});

test('the object store, which has default credentials, publishes no port', () => {
  expect(tiered.flatMap(({ ports = [] }) => ports)).toEqual([]);
});

test('the admin token has no fixed default', () => {
  expect(base.flatMap(({ environment }) => environment?.['KAFKA_ADMIN_TOKEN'] ?? [])).toEqual(['${ADMIN_TOKEN:-}']);
});

test('every long-running service returns after a restart of the Docker engine', () => {
  const stopped = [...base, ...tiered].filter(
    ({ image, restart }) => image !== undefined && restart !== 'unless-stopped',
  );
  expect(stopped.map(({ name }) => name)).toEqual(['create-bucket']);
});

test("the ports of applications and of Kafka's companions stay free", () => {
  const published = base.flatMap(({ ports = [] }) => ports).map((mapping) => Number(mapping.split(':')[1]));
  expect(published.filter((port) => [3000, 8000, 8080, 8082, 8083, 8088, 9000].includes(port))).toEqual([]);
});
