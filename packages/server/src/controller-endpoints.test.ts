import { hostname } from 'node:os';
import { expect, test } from 'vitest';
import { nodeConfigOf } from './config/node-config.ts';
import { controllerEndpoints } from './controller-endpoints.ts';

function endpointsWith(settings: Readonly<Record<string, string>>): unknown {
  const common = { 'process.roles': 'controller', 'node.id': '2', 'controller.listener.names': 'CONTROLLER' };
  return controllerEndpoints(nodeConfigOf(new Map(Object.entries({ ...common, ...settings }))));
}

const voters = { 'controller.quorum.voters': '1@one:9093,2@two:9093' };
const bootstrap = { 'controller.quorum.bootstrap.servers': 'one:9093' };

test.each([
  ["the listener's host", { listeners: 'CONTROLLER://three:9093', ...voters }, 'three'],
  [
    'the advertised host',
    { listeners: 'CONTROLLER://:9093', 'advertised.listeners': 'CONTROLLER://four:9093', ...voters },
    'four',
  ],
  ['the host in controller.quorum.voters', { listeners: 'CONTROLLER://:9093', ...voters }, 'two'],
  ["the machine's host name", { listeners: 'CONTROLLER://:9093', ...bootstrap }, hostname()],
])("a controller's endpoint uses %s", (_, settings, host) => {
  expect(endpointsWith(settings)).toEqual([{ name: 'CONTROLLER', host, port: 9093 }]);
});

test('a node without the controller role has no controller endpoints', () => {
  const broker = { 'process.roles': 'broker', 'node.id': '3', listeners: 'PLAINTEXT://:9092', ...voters };
  expect(endpointsWith(broker)).toEqual([]);
});
