import { expect, test } from 'vitest';
import { decodeProperties, parseUsers } from './properties-file.ts';
import { collectProperties } from './properties.ts';

const read = (bytes: Buffer | string): Record<string, string> =>
  Object.fromEntries(collectProperties({ file: decodeProperties(Buffer.from(bytes), 'file'), path: 'file' }));

const clean = 'super.users=User:zoë;\\\n  User:bob\n# comment\nssl.key.password=pä€\n';

test.for(
  Object.entries({
    'a byte order mark': `\ufeff${clean}`,
    'CRLF line ends': clean.replaceAll('\n', '\r\n'),
    'CR line ends': clean.replaceAll('\n', '\r'),
    'UTF-16': Buffer.from(`\ufeff${clean.replaceAll('\n', '\r\n')}`, 'utf16le'),
    'Windows-1252 in a comment': Buffer.concat([Buffer.from('# Zoë\n', 'latin1'), Buffer.from(clean)]),
  }),
)('a file with %s equals the clean one', ([, bytes]) => {
  expect(read(bytes)).toEqual({ 'super.users': 'User:zoë;User:bob', 'ssl.key.password': 'pä€' });
});

test.for([
  [Buffer.from('a=\\\n b\n\n# ë\nssl.key.password=pä', 'latin1'), 'line 5 of file is not valid text'],
  [Buffer.from('a=\\\n#ä', 'latin1'), 'line 2 of file is not valid text'],
  [Buffer.concat([Buffer.from('a=b\n'), Buffer.from('c=d\n', 'utf16le')]), 'file is not valid text'],
  [Buffer.concat([Buffer.from('\ufeffa=b\n', 'utf16le'), Buffer.from('c=d\n')]), 'line 2 of file: the key has'],
  ['a=b\nssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIGH\n-----END PRIVATE KEY-----', 'line 2 of file: the PEM'],
] as const)('a misread file is rejected with its line (%#)', ([bytes, message]) => {
  expect(() => read(bytes)).toThrow(message);
});

test.each([
  String.raw`ssl.key.password=pa\ss`,
  String.raw`ssl.key.password=pa\tss`,
  String.raw`listener.name.a.ssl.keystore.password=pa\user`,
  'admin.token=pass\\\nauthorizer.class.name=x',
  String.raw`sasl.password=pa\ss`,
  String.raw`sasl.users=alice=pa\\ss`,
  String.raw`sasl.jaas.config=Module required password="pa\ss";`,
  String.raw`sasl.jaas.config=Module required password="pa\nss";`,
  String.raw`sasl.jaas.config=Module required password="pa\\ss";`,
])('%j is rejected because the password would change', (line) => {
  expect(() => read(`a=b\n${line}`)).toThrow(/^line 2 of file: Java's escape rules/);
});

test.each([
  ['log.dirs=D:\\\r\nauthorizer.class.name=x', 'authorizer.class.name'],
  ['super.users=User:a;\\\n  User:b;\\\nssl.client.auth = required', 'ssl.client.auth'],
  ['broker.rack=a\\\nlistener.name.a.ssl.client.auth=required', 'listener.name.a.ssl.client.auth'],
  ['client.id=a\\\nbootstrap.servers=kafka:9092', 'bootstrap.servers'],
  ['sasl.jaas.config=M required \\\n  password="a"; \\\r\nauthorizer.class.name=x', 'authorizer.class.name'],
  ['export KAFKA_AUTHORIZER_CLASS_NAME=x', 'authorizer.class.name'],
  ['- min.insync.replicas: 2', 'min.insync.replicas'],
  ['authorizer class name=x', 'authorizer.class.name'],
  ['authorizer. class.name=x', 'authorizer.class.name'],
])('%j is rejected because %s would be lost in another value', (lines, key) => {
  expect(() => read(`a=b\n${lines}`)).toThrow(new RegExp(`^line 2 of file: .*${key}`));
});

test.each([
  '// authorizer.class.name=x',
  '; authorizer.class.name=x',
  'listeners SSL://:9093',
  'bootstrap.servers a:9092',
  'listeners=A://:1,\\\n  SSL://:2',
  'other=listeners=a',
  'sasl.jaas.config=M required \\\n  ssl.truststore.location="/a";',
  'sasl.jaas.config=M required password="a;" \\\n  ssl.truststore.location="/a";',
])('%j has no lost setting', (lines) => {
  expect(Object.keys(read(lines))).toHaveLength(1);
});

test('deliberate escapes keep their meaning', () => {
  expect(parseUsers(String.raw`zoë=a\\b\=\#\u00e4`, 'users')).toMatchObject([{ key: 'zoë', value: 'a\\b=#ä' }]);
  expect(read(String.raw`sasl.users=a=1\nb=x\\\\y`)).toEqual({ 'sasl.users': 'a=1\nb=x\\\\y' });
  expect(read('sasl.jaas.config=M required \\\n password\\="a";')).toEqual({
    'sasl.jaas.config': 'M required password="a";',
  });
});

test('TIDELOG_DEFAULTS has a lower precedence than the file', () => {
  const properties = collectProperties({ file: 'a=file', environment: { TIDELOG_DEFAULTS: 'a=1\nb=2' } });
  expect(Object.fromEntries(properties)).toEqual({ a: 'file', b: '2' });
});
