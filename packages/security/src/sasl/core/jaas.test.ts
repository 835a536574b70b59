import { expect, test } from 'vitest';
import { parseJaasFile, parseJaasLogin } from './jaas.ts';

test('a login is read as Java reads it', () => {
  const { module, options } = parseJaasLogin(`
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

test('what is no login is rejected without a word of what may be a password', () => {
  for (const text of [
    '',
    'PlainLoginModule',
    'PlainLoginModule username="hush";',
    'PlainLoginModule required username="hush"',
    'PlainLoginModule required hush;',
    'PlainLoginModule required password=;',
    'PlainLoginModule required password hush hush;',
  ]) {
    expect(() => parseJaasLogin(text)).toThrow(/^(?!.*hush)/);
  }
});

test('a file has logins in each of its entries', () => {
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
  expect(() => parseJaasFile('KafkaServer { PlainLoginModule required; ')).toThrow('not made of entries');
});
