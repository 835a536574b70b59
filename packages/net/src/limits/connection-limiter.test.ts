import { expect, test } from 'vitest';
import { ConnectionLimiter, type ConnectionLimits } from './connection-limiter.ts';
import { defaultNetworkLimits } from './limits.ts';

const limiterOf = (limits: Partial<ConnectionLimits>, parent?: ConnectionLimiter): ConnectionLimiter =>
  new ConnectionLimiter({ ...defaultNetworkLimits, ...limits }, parent);
const admitted = { kind: 'admitted', delayMs: 0 };

test('listeners share the node-wide limits, and a rejected connection counts toward no limit', () => {
  const node = limiterOf({ maxConnections: 3, maxConnectionsPerIp: 2 });
  const clients = limiterOf({ maxConnections: 1 }, node);
  const others = limiterOf({}, node);
  expect(clients.admit('a', 0)).toEqual(admitted);
  expect(clients.admit('a', 0)).toEqual({ kind: 'rejected', limit: 'max.connections', value: 1 });
  expect(others.admit('a', 0)).toEqual(admitted);
  expect(others.admit('a', 0)).toMatchObject({ limit: 'max.connections.per.ip', value: 2 });
  expect(others.admit('b', 0)).toEqual(admitted);
  expect(others.admit('c', 0)).toMatchObject({ limit: 'max.connections', value: 3 });
  expect([clients.count, others.count, node.count]).toEqual([1, 2, 3]);
  clients.release('a');
  expect(others.admit('a', 0)).toEqual(admitted);
  node.limits = { ...node.limits, maxConnections: 4 };
  expect(others.admit('c', 0)).toEqual(admitted);
});

test('connections above the creation rate are delayed, or rejected if the delay would be too long', () => {
  const limiter = limiterOf({ maxConnectionCreationRate: 2 });
  const admissions = Array.from({ length: 30 }, () => limiter.admit('a', 10_000));
  expect(admissions.slice(0, 5).map((one) => one.kind === 'admitted' && one.delayMs)).toEqual([0, 0, 0, 500, 1000]);
  expect(admissions.findIndex(({ kind }) => kind === 'rejected')).toBe(23);
  expect(admissions.at(-1)).toMatchObject({ limit: 'max.connection.creation.rate', value: 2 });
  expect(limiter.admit('a', 20_500)).toMatchObject({ kind: 'admitted', delayMs: 0 });
  expect(limiterOf({ maxConnectionCreationRate: 0 }).admit('a', 0).kind).toBe('rejected');
});
