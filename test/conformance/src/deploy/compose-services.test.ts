import { expect, test } from 'vitest';
import { composeServices, objectionsTo } from './compose-services.ts';

const services = composeServices();
const secured = /:SASL_/;

test.each(services.filter(({ missing }) => missing === undefined))(
  'the node accepts the configuration of the Compose service $name',
  (service) => {
    expect(objectionsTo(service)).toEqual([]);
  },
);

test.each(services.filter(({ missing }) => missing !== undefined))(
  'the node reports why the Compose service $name cannot start',
  (service) => {
    expect(objectionsTo(service)[0]).toContain(service.missing);
  },
);

test('only SASL services and services that depend on another file fail to start', () => {
  const others = services.filter(({ missing, environment }) => {
    return missing !== undefined && !secured.test(environment['KAFKA_LISTENER_SECURITY_PROTOCOL_MAP'] ?? '');
  });
  expect(others.map(({ name }) => name)).toEqual(['apache combined broker3', 'apache isolated broker3']);
});
