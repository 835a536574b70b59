/** Isolates the leader of the schema registry's topic. Its broker responds only after the 15-second write timeout. */
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

/** Repeats a request while it gets status 503, as clients do. */
async function retrying(url: string, init?: RequestInit): Promise<Response> {
  for (;;) {
    const response = await fetch(url, init);
    if (response.status !== 503) return response;
  }
}

async function register(url: string, name: string): Promise<number> {
  const body = JSON.stringify({ schema: JSON.stringify({ type: 'fixed', name, size: 1 }) });
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
  return ((await (await retrying(`${url}/subjects/${name}/versions`, init)).json()) as { id: number }).id;
}

test('an isolated former leader serves known IDs, and never returns 404 for an ID of its successor', async () => {
  await using cluster = await createCluster({ brokers: 3, schemaRegistry: true });
  const [isolated = '', connected = ''] = cluster.schemaRegistryUrls;
  const known = await register(isolated, 'known');
  for (const to of [2, 1]) await cluster.moveLeader('__schema_registry', 0, { to });
  await retrying(`${isolated}/subjects`);
  cluster.partition([1], [2, 3]);
  const unknown = await register(connected, 'unknown');
  expect((await fetch(`${isolated}/schemas/ids/${known}`)).status).toBe(200);
  const responses = await Promise.all(
    [`schemas/ids/${unknown}`, 'subjects'].map((path) => fetch(`${isolated}/${path}`)),
  );
  expect(responses.map(({ status }) => status)).toEqual([503, 503]);
  cluster.heal();
  expect((await retrying(`${isolated}/schemas/ids/${unknown}`)).status).toBe(200);
});
