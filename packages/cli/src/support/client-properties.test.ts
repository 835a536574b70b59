import { expect, test } from 'vitest';
import { clientPropertiesOf } from './client-properties.ts';

const read = (properties: Readonly<Record<string, string>>): unknown =>
  clientPropertiesOf(new Map(Object.entries(properties)), 'client.properties');

test('bootstrap servers, client ID and request timeout are read from the properties', () => {
  const properties = { 'bootstrap.servers': 'a:1', 'client.id': 'me', 'request.timeout.ms': '500' };
  expect(read(properties)).toEqual({
    bootstrapServers: 'a:1',
    clientId: 'me',
    timeoutMs: '500',
    usesTls: false,
    warnings: [],
  });
});

test('a non-numeric timeout is rejected with the name of its key', () => {
  expect(() => read({ 'request.timeout.ms': '30s' })).toThrow('client.properties: invalid request.timeout.ms "30s"');
});

test('an unsupported security protocol or SASL mechanism is an error, not a fallback to plaintext', () => {
  expect(() => read({ 'security.protocol': 'TLS' })).toThrow(
    'client.properties: invalid security.protocol TLS: expected one of',
  );
  expect(read({ 'security.protocol': 'ssl' })).toEqual({ usesTls: true, warnings: [] });
  expect(() => read({ 'security.protocol': 'SASL_PLAINTEXT' })).toThrow('unsupported sasl.mechanism GSSAPI');
  const unused = { 'security.protocol': 'PLAINTEXT', 'ssl.truststore.location': '/t', 'sasl.mechanism': 'PLAIN' };
  expect(read(unused)).toEqual({ usesTls: false, warnings: [] });
});

test("SASL credentials are read from sasl.jaas.config, as in Kafka's tools", () => {
  const of = (credentials: string) => ({
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required ${credentials};`,
  });
  expect(read(of('username="alice" password="hush"'))).toEqual({
    sasl: { mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'hush' },
    usesTls: false,
    warnings: [],
  });
  expect(() => read(of('password="hush"'))).toThrow(/must have a username(?!.*hush)/);
});

test('an ignored property causes a warning', () => {
  expect(read({ 'linger.ms': '5' })).toMatchObject({
    warnings: ['client.properties: ignoring unsupported property linger.ms'],
  });
});

test('sasl.username and sasl.password are an alternative to sasl.jaas.config', () => {
  const properties = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN', 'sasl.username': 'alice' };
  expect(read({ ...properties, 'sasl.password': 'a";b' })).toMatchObject({
    sasl: { username: 'alice', password: 'a";b' },
  });
  expect(() => read(properties)).toThrow('set sasl.username and sasl.password');
});

test('an ignored JAAS option causes a warning without its value', () => {
  const properties = {
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.token.endpoint.url': 'file:///token',
    'sasl.jaas.config': 'OAuthBearerLoginModule required extension_pool="a" oauth.client.secret="hush";',
  };
  expect(read(properties)).toMatchObject({
    warnings: ['client.properties: ignoring unsupported JAAS option oauth.client.secret of OAUTHBEARER'],
  });
});
