import { expect, test } from 'vitest';
import { collectProperties, originOf } from './properties.ts';

test('overrides win over the environment, the environment over the file', () => {
  const properties = collectProperties({
    file: 'node.id = 1\nlog.dirs=/a,\\\n  /b\n# comment\nnum.partitions=3\n',
    environment: { KAFKA_NODE_ID: '2', KAFKA_NUM_PARTITIONS: '5', KAFKA_HEAP_OPTS: '-Xmx1g', HOME: '/root' },
    overrides: ['node.id=3'],
  });
  expect(Object.fromEntries(properties)).toEqual({
    'node.id': '3',
    'log.dirs': '/a,/b',
    'num.partitions': '5',
  });
});

test('underscores in a variable stand for dots, underscores and dashes', () => {
  const properties = collectProperties({ environment: { KAFKA_A_B__C___D: 'x' } });
  expect([...properties.keys()]).toEqual(['a.b_c-d']);
});

test('an override without a value says what it takes', () => {
  expect(() => collectProperties({ overrides: ['node.id'] })).toThrow('--override takes key=value, not "node.id"');
});

test('whoever has set a key is told in their own words', () => {
  const sources = {
    file: 'node.id=1\nlisteners=A://:1',
    path: '/etc/server.properties',
    environment: { KAFKA_LISTENERS: 'B://:1' },
    overrides: ['node.id=3'],
  };
  const origins = ['node.id', 'listeners', 'process.roles'].map((key) => originOf(key, sources));
  expect(origins).toEqual(['--override', 'KAFKA_LISTENERS', '/etc/server.properties']);
});

test('a JAAS file that Java would be told of is taken', () => {
  const environment = { KAFKA_OPTS: '-Dx=y -Djava.security.auth.login.config=/etc/kafka/jaas.conf' };
  expect(collectProperties({ environment }).get('sasl.jaas.file')).toBe('/etc/kafka/jaas.conf');
});

test('blanks and line ends around a value are no part of it, as in Kafka', () => {
  const properties = collectProperties({
    file: 'broker.rack=east \nmetadata.log.dir=/data\t\nadmin.token=${env:TOKEN}\n',
    environment: { TOKEN: 'secret\n' },
  });
  expect([...properties.values()]).toEqual(['east', '/data', 'secret']);
});
