import { expect, test } from 'vitest';
import { collectProperties, originOf } from './properties.ts';

test('--override takes precedence over the environment, and the environment over the file', () => {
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

test('one, two and three underscores in a variable name map to a dot, an underscore and a dash', () => {
  const properties = collectProperties({ environment: { KAFKA_A_B__C___D: 'x' } });
  expect([...properties.keys()]).toEqual(['a.b_c-d']);
});

test('an override without a value is rejected with the expected format', () => {
  expect(() => collectProperties({ overrides: ['node.id'] })).toThrow(
    'invalid --override "node.id": expected key=value',
  );
});

test('the origin of a key is the option, variable or file that set it', () => {
  const sources = {
    file: 'node.id=1\nlisteners=A://:1',
    path: '/etc/server.properties',
    environment: { KAFKA_LISTENERS: 'B://:1' },
    overrides: ['node.id=3'],
  };
  const origins = ['node.id', 'listeners', 'process.roles'].map((key) => originOf(key, sources));
  expect(origins).toEqual(['--override', 'KAFKA_LISTENERS', '/etc/server.properties']);
});

test('the JAAS file named in KAFKA_OPTS is used as sasl.jaas.file', () => {
  const environment = { KAFKA_OPTS: '-Dx=y -Djava.security.auth.login.config=/etc/kafka/jaas.conf' };
  expect(collectProperties({ environment }).get('sasl.jaas.file')).toBe('/etc/kafka/jaas.conf');
});

test('whitespace around a value is trimmed, as in Kafka', () => {
  const properties = collectProperties({
    file: 'broker.rack=east \nmetadata.log.dir=/data\t\nadmin.token=${env:TOKEN}\n',
    environment: { TOKEN: 'secret\n' },
  });
  expect([...properties.values()]).toEqual(['east', '/data', 'secret']);
});
