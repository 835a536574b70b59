import { expect, test } from 'vitest';
import { parseEndpoints, parseVoters } from './endpoints.ts';

test('a listener has a name, a port, and a host that may be empty or an IPv6 address', () => {
  expect(parseEndpoints('PLAINTEXT://:9092, controller://[::1]:9093', 'listeners')).toEqual([
    { listenerName: 'PLAINTEXT', host: '', port: 9092 },
    { listenerName: 'CONTROLLER', host: '::1', port: 9093 },
  ]);
});

test.each([
  ['localhost:9092', 'listeners: invalid listener "localhost:9092": expected NAME://host:port'],
  ['A://:70000', 'listeners: invalid port 70000: expected 0 to 65535'],
  ['A://:1,A://:2', 'listeners: duplicate listener name A; each listener needs a unique name'],
])('%s is rejected', (list, message) => {
  expect(() => parseEndpoints(list, 'listeners')).toThrow(message);
});

test('a voter has a node ID, an address and an optional directory ID', () => {
  expect(parseVoters('1@a:9093,2@b:9093:JEXY6aqzQY-32P5TStzaFg', 'voters')).toEqual([
    { nodeId: 1, host: 'a', port: 9093, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' },
    { nodeId: 2, host: 'b', port: 9093, directoryId: 'JEXY6aqzQY-32P5TStzaFg' },
  ]);
});
