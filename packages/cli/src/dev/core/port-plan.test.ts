import { expect, test } from 'vitest';
import { planPorts } from './port-plan.ts';

const plan = (count: number, ...taken: number[]): ReturnType<typeof planPorts> =>
  planPorts({ count, first: 9092, taken: new Set(taken) });

test('three brokers listen on 9092, 9094 and 9096, each with its controller on the next port', () => {
  const { brokers, skipped } = plan(3);
  expect(brokers).toEqual([
    { kafka: 9092, controller: 9093, http: 8080, admin: 8090, registry: 8081 },
    { kafka: 9094, controller: 9095, http: 8082, admin: 8091, registry: 8181 },
    { kafka: 9096, controller: 9097, http: 8084, admin: 8092, registry: 8281 },
  ]);
  expect(skipped).toEqual([]);
});

test('ports in use are skipped, and skipped Kafka ports are reported', () => {
  expect(plan(2, 9092, 9094, 8080)).toEqual({
    brokers: [
      { kafka: 9093, controller: 9095, http: 8082, admin: 8090, registry: 8081 },
      { kafka: 9096, controller: 9097, http: 8083, admin: 8091, registry: 8181 },
    ],
    skipped: [9092, 9094],
  });
});

test('no port is assigned twice if the Kafka and HTTP ranges overlap', () => {
  const { brokers } = planPorts({ count: 2, first: 8078, taken: new Set() });
  expect(brokers.map(({ http }) => http)).toEqual([8083, 8084]);
});
