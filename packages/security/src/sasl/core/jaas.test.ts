import { expect, test } from 'vitest';
import { parseJaasFile, parseJaasConfig } from './jaas.ts';

test('parses quotes, escapes and comments in a JAAS configuration as Java does', () => {
  const { module, options } = parseJaasConfig(`
    org.apache.kafka.common.security.plain.PlainLoginModule required
      username="admin" password="a \\"quoted\\"; one=1" // the nodes
      user_admin='x' serviceName=kafka;`);
  expect(module).toBe('PlainLoginModule');
  expect(Object.fromEntries(options)).toEqual({
    username: 'admin',
    password: 'a "quoted"; one=1',
    user_admin: 'x',
    serviceName: 'kafka',
  });
});

test('an invalid JAAS configuration is rejected without revealing option values', () => {
  for (const text of [
    '',
    'PlainLoginModule',
    'PlainLoginModule username="hush";',
    'PlainLoginModule required username="hush"',
    'PlainLoginModule required hush;',
    'PlainLoginModule required password=;',
    'PlainLoginModule required password hush hush;',
  ]) {
    expect(() => parseJaasConfig(text)).toThrow(/^(?!.*hush)/);
  }
});

test('parses the login modules of each entry in a JAAS file', () => {
  const entries = parseJaasFile(`
    /* for brokers */
    KafkaServer {
      org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="secret";
      org.apache.kafka.common.security.plain.PlainLoginModule required username="other";
    };
    external.KafkaServer { PlainLoginModule required user_bob="}"; };
    Client {};`);
  expect(Array.from(entries, ([name, logins]) => [name, ...logins.map(({ module }) => module)])).toEqual([
    ['KafkaServer', 'ScramLoginModule', 'PlainLoginModule'],
    ['external.KafkaServer', 'PlainLoginModule'],
    ['Client'],
  ]);
  expect(() => parseJaasFile('KafkaServer { PlainLoginModule required; ')).toThrow('expected entries of the form');
});
