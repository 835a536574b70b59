import { expect, test } from 'vitest';
import { addressFindings } from './advertised-addresses.ts';

test.each([
  [
    'two brokers that advertise the same address are reported',
    ['kafka:9092', 'kafka:9092'],
    [2],
    'same address as broker 1',
  ],
  [
    'a loopback address is reported if other brokers are remote',
    ['localhost:9092', 'kafka-2:9092'],
    [1],
    'loopback address',
  ],
  ['a container ID as the host name is reported', ['3f2a81bc99d0:9092'], [1], 'container ID'],
  [
    'loopback addresses are accepted if all brokers use them',
    ['localhost:9092', 'localhost:9093', '127.0.0.1:9094'],
    [],
    undefined,
  ],
  ['host names in a container network are accepted', ['kafka-1:9092', 'kafka-2:9092'], [], undefined],
])('%s', (_, texts, found, why) => {
  const addresses = texts.map((text, i) => {
    const [host = '', port] = text.split(':');
    return { nodeId: i + 1, host, port: Number(port) };
  });
  const findings = addressFindings(addresses);
  expect(findings.map(({ nodeId }) => nodeId)).toEqual(found);
  if (why !== undefined) expect(findings[0]?.problem).toContain(why);
});
