import { describe, expect, test } from 'vitest';
import { maxRequestBytes } from './core/limits.ts';
import { record, startRegistry, tenant, type TestRegistry } from './testing/test-registry.ts';

const error = (code: number, message = ''): object => ({ error_code: code, message: expect.stringContaining(message) });
const optional = (name: string): object => ({ name, type: 'int', default: 0 });
const referring = (name: string, type: string, subject: string, version = 1): object => {
  return { ...record(name, { name: 'a', type }), references: [{ name: type, subject, version }] };
};
/** Returns a schema of about the given size. */
const large = (name: string, bytes: number): object => {
  return { schema: JSON.stringify({ type: 'record', name, doc: 'x'.repeat(bytes), fields: [] }) };
};

async function purge({ call }: TestRegistry, path: string): Promise<unknown> {
  await call(`DELETE /subjects/${path}`);
  return call(`DELETE /subjects/${path}?permanent=true`);
}

describe('compatibility', () => {
  // Version 1 has a required field `a`, and version 2 has no fields.
  const candidates = [
    record('R', optional('a')),
    record('R', { name: 'a', type: 'string', default: '' }),
    record('R', 'a'),
    record('R'),
  ];

  test.each([
    ['NONE', [true, true, true, true]],
    ['BACKWARD', [true, true, false, true]],
    ['BACKWARD_TRANSITIVE', [true, false, false, true]],
    ['FORWARD', [true, true, true, true]],
    ['FORWARD_TRANSITIVE', [true, false, true, false]],
    ['FULL', [true, true, false, true]],
    ['FULL_TRANSITIVE', [true, false, false, false]],
  ])('%s', async (compatibility, expected) => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', record('R', 'a'));
    await call('POST /subjects/s/versions', record('R'));
    await call('PUT /config', { compatibility });
    const responses = await Promise.all(
      candidates.map((body) => call('POST /compatibility/subjects/s/versions', body)),
    );
    expect(responses).toEqual(expected.map((isCompatible) => ({ is_compatible: isCompatible })));
  });

  test('a rejection names the field, the version and the direction', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', record('Order', 'amount'));
    await call('PUT /config/s', { compatibility: 'FORWARD' });
    const message = 'READER_FIELD_MISSING_DEFAULT_VALUE at Order.amount (reader: version 1, writer: the new schema)';
    expect(await call('POST /subjects/s/versions', record('Order'))).toEqual(error(40901, message));
    expect(await call('POST /compatibility/subjects/s/versions/1?verbose=true', record('Order'))).toEqual({
      is_compatible: false,
      messages: [expect.stringContaining(message)],
    });
    expect(await call('POST /compatibility/subjects/s/versions/2', record('Order'))).toEqual(error(40402));
  });

  test('a change of the schema type is incompatible, and soft-deleted versions are not compared', async () => {
    const { call } = startRegistry();
    const json = { schemaType: 'JSON', schema: '{}' };
    await call('POST /subjects/s/versions', record('R'));
    expect(await call('POST /subjects/s/versions', json)).toEqual(error(40901, 'SCHEMA_TYPE_CHANGED'));
    await call('DELETE /subjects/s/versions/latest');
    expect(await call('POST /subjects/s/versions', json)).toMatchObject({ version: 2, schemaType: 'JSON' });
  });

  test('the error names the lenient policy if that would allow the change', async () => {
    const { call } = startRegistry();
    const closed = (properties: object): object => {
      const object = { type: 'object', properties, additionalProperties: false };
      return { schemaType: 'JSON', schema: JSON.stringify({ anyOf: [object, { type: 'null' }] }) };
    };
    await call('POST /subjects/s/versions', closed({ note: { type: 'string' } }));
    expect(await call('POST /subjects/s/versions', closed({}))).toEqual(error(40901, 'LENIENT'));
    const changed = await call('POST /subjects/s/versions', closed({ note: { type: 'number' } }));
    expect(changed).toEqual(error(40901));
    expect(changed).not.toEqual(error(40901, 'LENIENT'));
  });

  test('only versions of the same compatibility group are compared', async () => {
    const { call } = startRegistry();
    const major = (value: string): object => ({ metadata: { properties: { major: value } } });
    await call('PUT /config/s', { compatibilityGroup: 'major' });
    await call('POST /subjects/s/versions', { ...record('R'), ...major('1') });
    expect(await call('POST /subjects/s/versions', { ...record('R', 'a'), ...major('2') })).toMatchObject({ id: 2 });
    expect(await call('POST /subjects/s/versions', { ...record('R', 'a'), ...major('1') })).toEqual(error(40901));
    expect(await call('GET /subjects/s/metadata?key=major&value=1')).toMatchObject({ version: 1 });
    expect(await call('GET /subjects/s/metadata?key=major&value=3')).toEqual(error(40403));
  });
});

describe('identity', () => {
  const ab = { schema: '{"type":"int","a":1,"b":2}' };
  const ba = { schema: '{"type":"int","b":2,"a":1}' };

  test('a lookup falls back to the normalized form (Confluent #3279)', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', ba);
    expect(await call('POST /subjects/s', ab)).toMatchObject({ id: 1, ...ba });
  });

  test('a registration matches the normalized form only on request, and never changes the stored text', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', ba);
    expect(await call('POST /subjects/s/versions?normalize=true', ab)).toMatchObject({ id: 1, ...ba });
    expect(await call('POST /subjects/s/versions', ab)).toMatchObject({ id: 2, ...ab });
    await call('PUT /config', { normalize: true });
    expect(await call('POST /subjects/other/versions', ba)).toMatchObject({ id: 2, ...ab });
  });

  test('metadata and rule sets are returned unchanged and are part of the identity', async () => {
    const { call } = startRegistry();
    const contract = { metadata: { properties: { b: '1', a: '2' } }, ruleSet: { domainRules: [{ name: 'r' }] } };
    await call('POST /subjects/s/versions', { ...record('R'), metadata: null, references: null });
    await call('POST /subjects/s/versions', { ...record('R'), ...contract });
    expect(await call('GET /schemas/ids/2')).toMatchObject(contract);
    const reordered = { ...record('R'), ...contract, metadata: { properties: { a: '2', b: '1' } } };
    expect(await call('POST /subjects/s/versions', reordered)).toMatchObject({ id: 2 });
  });

  test('the same text gets a new ID and GUID if its reference has changed meaning', async () => {
    const registry = startRegistry();
    const { call } = registry;
    await call('POST /subjects/common/versions', record('C', 'a'));
    const first = await call('POST /subjects/s/versions', referring('R', 'C', 'common'));
    await purge(registry, 's');
    await purge(registry, 'common');
    await call('POST /subjects/common/versions', record('C', 'b'));
    const second = await call('POST /subjects/s/versions', referring('R', 'C', 'common'));
    expect([first.id, second.id]).toEqual([2, 4]);
    expect(await call(`GET /schemas/guids/${first.guid}`)).toEqual(error(40403));
    expect(await call(`GET /schemas/guids/${second.guid}/ids`)).toEqual([{ context: '.', id: 4 }]);
  });
});

describe('Protobuf', () => {
  test('a descriptor finds the text that it was made from, in either format (Confluent #3477)', async () => {
    const { call } = startRegistry();
    const protobuf = (schema: string): object => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${schema}` });
    await call('POST /subjects/b/versions', protobuf('package p; message B {}'));
    const references = [{ name: 'b.proto', subject: 'b', version: 1 }];
    const text = { ...protobuf('package p; import "b.proto"; message A { B b = 1; }'), references };
    await call('POST /subjects/a/versions', text);
    const { schema } = await call('GET /subjects/a/versions/1?format=serialized');
    expect(Buffer.from(schema, 'base64').toString()).toContain('.p.B');
    expect(await call('POST /subjects/a?format=serialized', { ...text, schema })).toMatchObject({ id: 2, schema });
  });
});

describe('Avro', () => {
  test('a schema with its references inlined finds the version, and is its resolved format', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/common/versions', record('C'));
    await call('POST /subjects/s/versions', referring('R', 'C', 'common'));
    const inlined = record('R', { name: 'a', type: JSON.parse(record('C').schema) });
    expect(await call('POST /subjects/s', inlined)).toMatchObject({ id: 2, references: [{ name: 'C' }] });
    expect(await call('GET /schemas/ids/2?format=resolved')).toMatchObject(inlined);
  });

  test.each([record('R', { name: 'a', type: 'string', default: null }), record('my-db.R')])(
    'a schema that only older registries accept can be imported, used and evolved, but not added (%#)',
    async (legacy) => {
      const { call } = startRegistry();
      await call('PUT /mode/s', { mode: 'IMPORT' });
      expect(await call('POST /subjects/s/versions', { ...legacy, id: 7 })).toMatchObject({ id: 7 });
      await call('DELETE /mode/s');
      expect(await call('POST /subjects/s', legacy)).toMatchObject({ id: 7 });
      expect(await call('POST /subjects/s/versions', legacy)).toMatchObject({ id: 7 });
      expect(await call('POST /subjects/s/versions', record('R'))).toMatchObject({ version: 2 });
      expect(await call('POST /subjects/t/versions', legacy)).toEqual(error(42201));
      expect(await call('POST /compatibility/subjects/t/versions', legacy)).toEqual(error(42201));
    },
  );
});

describe('references', () => {
  test('a referenced version is protected until its referrers are deleted in the same way', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/common/versions', record('C'));
    const registered = await call('POST /subjects/s/versions', referring('R', 'C', 'common', -1));
    expect(registered.references).toEqual([{ name: 'C', subject: 'common', version: 1 }]);
    expect(await call('DELETE /subjects/common/versions/1')).toEqual(error(42206));
    await call('DELETE /subjects/s');
    expect(await call('GET /subjects/common/versions/1/referencedby')).toEqual([]);
    expect(await call('DELETE /subjects/common/versions/1')).toBe(1);
    expect(await call('POST /subjects/t/versions', referring('T', 'C', 'common'))).toEqual(error(42201, 'is deleted'));
    // Registering the schema again would normally replace its soft-deleted version.
    await call('POST /subjects/common/versions', record('C'));
    expect(await call('GET /subjects/common/versions?deleted=true')).toEqual([1, 2]);
    expect(await call('DELETE /subjects/common/versions/1?permanent=true')).toEqual(error(42206));
    await call('DELETE /subjects/s?permanent=true');
    expect(await call('DELETE /subjects/common/versions/1?permanent=true')).toBe(1);
  });

  test('a reference must exist and have the same type', async () => {
    const { call } = startRegistry();
    expect(await call('POST /subjects/s/versions', referring('R', 'C', 'c'))).toEqual(error(42201, 'does not exist'));
    await call('POST /subjects/c/versions', { schemaType: 'JSON', schema: '{}' });
    expect(await call('POST /subjects/s/versions', referring('R', 'C', 'c'))).toEqual(error(42201, 'has type JSON'));
  });

  test('each reference is visited once, and there are at most 100', async () => {
    const { call } = startRegistry();
    const register = (index: number): Promise<unknown> => {
      const earlier = [index - 1, index - 2].filter((target) => target >= 0);
      const references = earlier.map((target) => ({ name: `R${target}`, subject: `s${target}`, version: 1 }));
      return call(`POST /subjects/s${index}/versions`, { ...record(`R${index}`), references });
    };
    for (let index = 0; index <= 100; index++) expect(await register(index)).toMatchObject({ id: index + 1 });
    expect(await register(101)).toEqual(error(42201, 'more than 100 direct and indirect references'));
  });
});

describe('lists and deletion', () => {
  test('lists support prefixes, pages and soft-deleted entries', async () => {
    const { call, api } = startRegistry();
    for (const subject of ['b', 'a%2F2', 'a%2F1', '__proto__'])
      await call(`POST /subjects/${subject}/versions`, record('R'));
    await call('POST /subjects/a%2F1/versions', record('R', optional('a')));
    await call('DELETE /subjects/b');
    expect(await call('GET /subjects')).toEqual(['__proto__', 'a/1', 'a/2']);
    expect(await call('GET /subjects/?subjectPrefix=:*:&deleted=True&offset=2&limit=-1')).toEqual(['a/2', 'b']);
    expect(await call('GET /subjects?subjectPrefix=a&limit=1')).toEqual(['a/1']);
    expect(await call('GET /subjects?deletedOnly=true')).toEqual(['b']);
    expect(await call('GET /schemas/ids/1/subjects?deleted=true&offset=3')).toEqual(['b']);
    expect(await call('GET /schemas?subjectPrefix=a&latestOnly=true')).toMatchObject([
      { subject: 'a/1', version: 2, id: 2, ...record('R', optional('a')) },
      { subject: 'a/2', version: 1, id: 1, ...record('R') },
    ]);
    expect(await call('GET /schemas/ids/1?subject=a/2&fetchMaxId=true')).toMatchObject({ subject: 'a/2', maxId: 2 });
    expect(await call('GET /subjects/:.:a%2F2/versions/latest/schema')).toEqual(JSON.parse(record('R').schema));
    expect(await call('GET /schemas/ids/1/schema')).toEqual(JSON.parse(record('R').schema));
    expect(await call('GET /')).toEqual({});
    expect(api.stats()).toMatchObject({ subjects: 4, schemas: { AVRO: 2, JSON: 0 } });
  });

  test('a version is soft deleted first, and its ID stays readable until the hard deletion', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', record('R'));
    await call('POST /subjects/s/versions', record('R', optional('a')));
    expect(await call('DELETE /subjects/s/versions/2?permanent=true')).toEqual(error(40407));
    expect(await call('DELETE /subjects/s/versions/latest')).toBe(2);
    expect(await call('DELETE /subjects/s/versions/2')).toEqual(error(40406));
    expect(await call('GET /subjects/s/versions/2')).toEqual(error(40402));
    expect(await call('GET /subjects/s/versions/2?deleted=true')).toMatchObject({ id: 2, deleted: true });
    expect(await call('GET /subjects/s/versions?deletedOnly=true')).toEqual([2]);
    expect(await call('GET /schemas/ids/2')).toMatchObject({ deleted: true });
    expect(await call('DELETE /subjects/s/versions/2?permanent=true')).toBe(2);
    expect(await call('GET /schemas/ids/2')).toEqual(error(40403));
  });

  test('a subject is soft deleted first, and only once', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', record('R'));
    expect(await call('DELETE /subjects/s?permanent=true')).toEqual(error(40405));
    expect(await call('DELETE /subjects/s')).toEqual([1]);
    expect(await call('DELETE /subjects/s')).toEqual(error(40404));
    expect(await call('DELETE /subjects/s?permanent=true')).toEqual([1]);
  });

  test('the hard deletion of a subject removes its settings', async () => {
    const registry = startRegistry();
    await registry.call('POST /subjects/s/versions', record('R'));
    await registry.call('PUT /config/s', { compatibility: 'NONE' });
    await purge(registry, 's');
    expect(await registry.call('GET /config/s')).toEqual(error(40408));
  });
});

describe('settings and import', () => {
  test("a subject's settings are merged, and fall back to the global ones", async () => {
    const { call } = startRegistry();
    await call('PUT /config', { compatibility: 'FULL', normalize: true });
    await call('PUT /config/s', { compatibilityPolicy: 'LENIENT', alias: null, validateFields: false });
    expect(await call('GET /config/s')).toEqual({ compatibilityPolicy: 'LENIENT' });
    await call('PUT /config/s', { compatibility: 'NONE' });
    const own = { compatibilityLevel: 'NONE', compatibilityPolicy: 'LENIENT' };
    expect(await call('GET /config/s?defaultToGlobal=true')).toEqual({ ...own, normalize: true });
    expect(await call('DELETE /config/s')).toEqual(own);
    expect(await call('DELETE /config/s')).toEqual(error(40408));
    await call('DELETE /config');
    expect(await call('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' });
  });

  test('READONLY rejects changes, and READONLY_OVERRIDE takes precedence over the mode of a subject', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/s/versions', record('R'));
    await call('PUT /mode', { mode: 'READONLY' });
    expect(await call('POST /subjects/s/versions', record('R'))).toMatchObject({ id: 1 });
    expect(await call('POST /subjects/t/versions', record('R'))).toEqual(error(42205));
    expect(await call('DELETE /subjects/s')).toEqual(error(42205));
    expect(await call('PUT /config/s', { compatibility: 'NONE' })).toEqual(error(42205));
    await call('PUT /mode/t', { mode: 'READWRITE' });
    expect(await call('POST /subjects/t/versions', record('R'))).toMatchObject({ id: 1 });
    await call('PUT /mode', { mode: 'READONLY_OVERRIDE' });
    expect(await call('DELETE /subjects/t')).toEqual(error(42205));
    expect(await call('DELETE /mode')).toEqual({ mode: 'READONLY_OVERRIDE' });
    expect(await call('GET /mode/s?defaultToGlobal=true')).toEqual({ mode: 'READWRITE' });
  });

  test('an import keeps IDs, versions and GUIDs, skips the compatibility check and is repeatable', async () => {
    const { call, topic } = startRegistry();
    const guid = '00000000-0000-0000-0000-00000000000a';
    await call('PUT /mode', { mode: 'IMPORT' });
    await call('POST /subjects/s/versions', { ...record('R'), id: 9, version: 2 });
    const body = { ...record('R', 'a'), id: 7, version: 5, guid };
    expect(await call('POST /subjects/s/versions', body)).toMatchObject(body);
    const { length } = topic.records;
    expect(await call('POST /subjects/s/versions', body)).toMatchObject(body);
    expect(topic.records).toHaveLength(length);
    expect(await call(`GET /schemas/guids/${guid}`)).toMatchObject(record('R', 'a'));
    expect(await call('POST /subjects/s/versions', { ...record('X'), id: 8, version: 5 })).toEqual(
      error(42205, 'exists'),
    );
    expect(await call('POST /subjects/t/versions', { ...record('X'), id: 8, guid })).toEqual(error(42205, 'GUID'));
    expect(await call('POST /subjects/t/versions', record('X'))).toEqual(error(42205, 'must have an id'));
  });

  test('an import cannot rebind a hard-deleted ID, but can bring back its schema', async () => {
    const registry = startRegistry();
    await registry.call('POST /subjects/s/versions', record('R'));
    expect(await registry.call('PUT /mode', { mode: 'IMPORT' })).toEqual(error(42205, 'force=true'));
    await purge(registry, 's');
    registry.topic.compact();
    const { call } = startRegistry({ topic: registry.topic });
    await call('PUT /mode', { mode: 'IMPORT' });
    expect(await call('POST /subjects/s/versions', { ...record('X'), id: 1 })).toEqual(
      error(42205, 'never reassigned'),
    );
    expect(await call('POST /subjects/s/versions', { ...record('R'), id: 1 })).toMatchObject({ id: 1 });
    expect(await call('GET /schemas/ids/1')).toMatchObject(record('R'));
  });

  test('IDs stay within int32', async () => {
    const { call } = startRegistry();
    await call('PUT /mode/s', { mode: 'IMPORT' });
    expect(await call('POST /subjects/s/versions', { ...record('R'), id: 2 ** 31 })).toEqual(
      error(42201, 'invalid id'),
    );
    await call('POST /subjects/s/versions', { ...record('R'), id: 2 ** 31 - 1 });
    expect(await call('POST /subjects/t/versions', record('X'))).toEqual(error(42205, 'no ID is left'));
  });
});

describe('authorization', () => {
  test.each<[string, string, object?]>([
    ['DESCRIBE', 'GET /subjects/t-value/versions'],
    ['DESCRIBE', 'GET /subjects/t-value/versions/1/schema'],
    ['DESCRIBE', 'GET /schemas/ids/1'],
    ['DESCRIBE', 'GET /schemas/ids/1/versions'],
    ['DESCRIBE', 'GET /config/t-key?defaultToGlobal=true'],
    ['DESCRIBE', 'POST /subjects/t-value', record('R')],
    ['DESCRIBE', 'POST /compatibility/subjects/t-value/versions', record('R')],
    ['WRITE', 'POST /subjects/t/versions', record('R')],
    ['ALTER_CONFIGS', 'PUT /config/t-value', { compatibility: 'NONE' }],
    ['ALTER_CONFIGS', 'PUT /mode/t-value', { mode: 'READONLY' }],
    ['DELETE', 'DELETE /subjects/t-value'],
    ['DELETE', 'DELETE /subjects/t%2Dvalue/versions/1'],
  ])('%s on the topic is necessary and sufficient for %s', async (operation, line, body) => {
    const { call } = startRegistry();
    await call('POST /subjects/t-value/versions', record('R'));
    const others = ['DESCRIBE', 'WRITE', 'ALTER_CONFIGS', 'DELETE'].filter((other) => other !== operation);
    const denied = tenant('eve', 't-value', 't-key', ...others.map((other) => `${other} t`));
    expect(await call(line, body, denied)).toEqual(error(40301));
    expect(await call(line, body, tenant('alice', `${operation} t`))).not.toHaveProperty('error_code');
  });

  test.each<[string, object?]>([
    ['PUT /config', { compatibility: 'NONE' }],
    ['DELETE /config'],
    ['PUT /mode', { mode: 'READONLY' }],
    ['PUT /mode/s', { mode: 'IMPORT' }],
    ['POST /subjects/s/versions', { ...record('R'), id: 5 }],
  ])('%s needs ALTER on the cluster', async (line, body) => {
    const { call } = startRegistry();
    await call('PUT /mode/s', { mode: 'IMPORT' });
    expect(await call(line, body, tenant('eve', '*'))).toEqual(error(40301, 'ALTER on the cluster'));
  });

  test('lists and lookups by ID reveal only readable subjects', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/hidden/versions', record('R'));
    await call('POST /subjects/own/versions', record('R'));
    const { guid } = await call('POST /subjects/secret/versions', referring('S', 'R', 'own'));
    const get = (path: string): Promise<unknown> => call(`GET ${path}`, '', tenant('eve', 'own'));
    expect(await get('/subjects')).toEqual(['own']);
    expect(await get('/schemas')).toMatchObject([{ subject: 'own' }]);
    expect(await get('/schemas/ids/1?subject=hidden')).toMatchObject({ subject: 'own' });
    expect(await get('/schemas/ids/1/subjects')).toEqual(['own']);
    expect(await get('/schemas/ids/1/versions')).toEqual([{ subject: 'own', version: 1 }]);
    expect(await get('/subjects/own/versions/1/referencedby')).toEqual([]);
    expect(await get('/schemas/ids/2?subject=own')).toEqual(error(40301));
    expect(await get(`/schemas/guids/${guid}`)).toEqual(error(40301));
  });

  test('every direct and indirect reference needs DESCRIBE, whether or not it exists', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/secret/versions', record('S'));
    await call('POST /subjects/shared/versions', referring('P', 'S', 'secret'));
    await call('POST /subjects/own/versions', record('R'));
    const eve = tenant('eve', 'own', 'shared');
    for (const path of ['/subjects/own/versions', '/subjects/own', '/compatibility/subjects/own/versions']) {
      for (const subject of ['secret', 'missing', 'shared']) {
        expect(await call(`POST ${path}`, referring('R', 'S', subject), eve)).toEqual(error(40301));
      }
    }
  });
});

describe('bad input and limits', () => {
  const register = 'POST /subjects/s/versions';

  test.each<[string, string, unknown, number]>([
    ['an unknown path', 'GET /exporters', '', 404],
    ['an empty subject', 'DELETE /subjects//versions/1', '', 404],
    ['another method', 'PATCH /config', '', 405],
    ['a bad escape', 'GET /subjects/%E0/versions', '', 400],
    ['a bad limit', 'GET /subjects?limit=x', '', 400],
    ['a context', 'GET /subjects/:.dev:s/versions', '', 42208],
    ['a control character', 'GET /subjects/a%00/versions', '', 42208],
    ['a long subject', `GET /subjects/${'s'.repeat(513)}/versions`, '', 42208],
    ['an alias', 'PUT /config/s', { alias: 'other' }, 42203],
    ['an unknown mode', 'PUT /mode', { mode: 'x' }, 42204],
    ['no body', register, '', 400],
    ['null', register, 'null', 400],
    ['a schema that is not a string', register, { schema: {} }, 42201],
    ['an unknown type', register, { schema: '"int"', schemaType: 'XML' }, 42201],
    ['a malformed reference', register, { schema: '"int"', references: [null] }, 42201],
    ['metadata that is not an object', register, { schema: '"int"', metadata: 1 }, 42201],
    ['a version that is not the next', register, { schema: '"int"', version: 2 }, 42201],
    ['a deep body', register, '['.repeat(100_000), 422],
    ['a wide body', register, `[${'{},'.repeat(100_000)}0]`, 422],
    ['a large body', register, ' '.repeat(maxRequestBytes + 1), 413],
    ['a large schema', register, large('R', 2 ** 20), 42201],
    ['a deep schema', register, { schema: '['.repeat(500_000) }, 42201],
  ])('rejects %s', async (_, line, body, code) => {
    expect(await startRegistry().call(line, body)).toEqual(error(code));
  });

  test('the size of a schema includes its references', async () => {
    const { call } = startRegistry();
    await call('POST /subjects/c/versions', large('C', 600_000));
    const references = [{ name: 'C', subject: 'c', version: 1 }];
    expect(await call(register, { ...large('R', 600_000), references })).toEqual(error(42201, 'limit is 1048576'));
  });

  test('shares, write rates and the total size limit registration, but not deletion', async () => {
    const registry = startRegistry();
    const { call, api, world } = registry;
    const eve = tenant('eve', '*');
    const add = (index: number, caller?: typeof eve): Promise<unknown> =>
      call(`POST /subjects/s${index}/versions`, large(`R${index}`, 1_040_000), caller);
    for (let index = 0; index < 16; index++) expect(await add(index, eve)).toHaveProperty('id');
    expect(await add(16, eve)).toEqual(error(42205, 'User:eve would use'));
    await purge(registry, 's0');
    expect(await add(0, eve)).toHaveProperty('id');
    await purge(registry, 's0');
    expect(await add(0, eve)).toEqual(error(429, 'bytes per second'));
    world.advance(10_000);
    expect(await add(0, eve)).toHaveProperty('id');
    expect(await add(16)).toHaveProperty('id');
    // A record of an unknown kind counts too. This one leaves half a MiB.
    const data = 'x'.repeat(api.stats().maxBytes - api.stats().bytes - 2 ** 19);
    registry.topic.records.push({ key: '["future"]', value: `{"owner":"","data":"${data}"}` });
    expect(await add(64)).toEqual(error(42205, 'the registry would use'));
    expect(await call('GET /schemas')).toEqual(error(422, 'offset and limit'));
    expect(await call('GET /schemas?offset=15&limit=5')).toHaveLength(2);
    const { bytes } = api.stats();
    expect(await purge(registry, 's1')).toEqual([1]);
    expect(api.stats().bytes).toBeLessThan(bytes - 1_040_000);
    expect(await add(64)).toHaveProperty('id');
  });

  test('a transitive check has a total size', async () => {
    const { call } = startRegistry();
    await call('PUT /config', { compatibility: 'NONE' });
    for (let index = 0; index < 34; index++) await call(register, large('R', index));
    await call('PUT /config', { compatibility: 'FULL_TRANSITIVE' });
    expect(await call(register, large('R', 1_000_000))).toEqual(error(42201, 'would parse more than'));
  });
});
