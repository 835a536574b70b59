import { Kafka } from '@tidelog/client';
import { allowAll } from '@tidelog/security';
import { fastify } from 'fastify';
import { expect, test } from 'vitest';
import { brokerState } from '../testing/admin-options.ts';
import { ClusterHealth } from './cluster-health.ts';
import { addOpenApi } from './openapi.ts';
import { addRoutes } from './routes.ts';

interface Described {
  readonly openapi?: string;
  readonly paths?: Readonly<Record<string, Readonly<Record<string, object>>>>;
}

test('the OpenAPI document has a summary and responses for every route', async () => {
  // Generating the document sends no requests, so the address is never used.
  await using kafka = new Kafka('localhost:1');
  const app = fastify({ ajv: { customOptions: { allowUnionTypes: true } } });
  const served: string[] = [];
  app.addHook('onRoute', ({ method, url }) => void served.push(`${String(method)} ${url}`));
  let document = (): object => ({});
  await app.register(async (api) => {
    await addOpenApi(api);
    document = () => api.swagger();
    const access = {
      authorizer: allowAll,
      callerOf: () => ({ principal: 'User:ANONYMOUS', recheck: () => Promise.resolve(true) }),
    };
    const health = new ClusterHealth({ bootstrap: 'localhost:1', world: kafka.cluster.world, security: {} });
    addRoutes(api, {
      kafka,
      ...access,
      health,
      state: brokerState(),
    });
  });
  await app.ready();
  const { openapi, paths = {} } = document() as Described;
  expect(openapi).toBe('3.1.0');
  const described = Object.entries(paths).flatMap(([path, methods]) => {
    return Object.entries(methods).map(([method, words]) => [`${method.toUpperCase()} ${path}`, words] as const);
  });
  const routes = served
    .filter((route) => !route.startsWith('HEAD'))
    .map((route) => route.replaceAll(/:(\w+)/g, '{$1}'));
  expect(described.map(([name]) => name).toSorted()).toEqual(routes.toSorted());
  for (const [name, words] of described) {
    expect([name, words]).toEqual([
      name,
      expect.objectContaining({ summary: expect.any(String), responses: expect.anything() }),
    ]);
  }
  await app.close();
});
