import { readFileSync } from 'node:fs';
import { silentLogger } from '@tidelog/core';
import { expect, onTestFinished, test } from 'vitest';
import { SchemaRegistryApi } from './schema-registry-api.ts';
import { MemoryStore, MemoryTopic } from './testing/memory-store.ts';
import { TestWorld } from './testing/test-registry.ts';

interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly body?: object;
  readonly status: number;
  readonly response: object;
}

const exchanges = readFileSync(new URL('testdata/registry-exchanges.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Exchange);

/** The differences that docs/compatibility.md lists. */
function expectedOf({ method, path, status, response }: Exchange): object {
  if (method === 'POST' && /^\/subjects\/map(\?|$)/.test(path)) {
    return { status: 200, response: expect.objectContaining({ subject: 'map', version: 1, id: 11 }) };
  }
  return { status, response: status === 200 ? response : { ...response, message: expect.any(String) } };
}

test("the responses match those of Confluent's registry, with the real worker", async () => {
  const store = new MemoryStore(new MemoryTopic());
  const api = new SchemaRegistryApi({ store, world: new TestWorld(), logger: silentLogger });
  onTestFinished(() => api.close());
  const caller = { principal: 'User:admin', permissions: { onTopic: () => true, altersCluster: () => true } };
  expect(exchanges).toHaveLength(84);
  for (const [index, exchange] of exchanges.entries()) {
    const { method, path: url } = exchange;
    const { status, body } = await api.handle({ method, url, body: JSON.stringify(exchange.body) ?? '', ...caller });
    const response: unknown = JSON.parse(body);
    expect.soft({ status, response }, `line ${index + 1}: ${method} ${url}`).toEqual(expectedOf(exchange));
  }
});
