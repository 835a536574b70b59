import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { record, startRegistry, tenant } from '../testing/test-registry.ts';
import { maxInt32 } from './limits.ts';
import { change, encodeKey, encodeRecord } from './records.ts';
import { RegistryState } from './registry-state.ts';

type Request = [line: string, body?: unknown];

const register: Request = ['POST /subjects/s/versions', record('R')];
const softDelete: Request = ['DELETE /subjects/s'];
const hardDelete: Request = ['DELETE /subjects/s?permanent=true'];

/** Returns what a reader can observe after each record that the requests write. */
async function observeEachRecord<T>(requests: Request[], observe: (state: RegistryState) => T): Promise<T[]> {
  const { call, topic } = startRegistry();
  for (const [line, body] of requests) expect(await call(line, body)).not.toHaveProperty('error_code');
  const state = new RegistryState();
  const observed = topic.records.map((next) => {
    state.apply(must(next));
    return observe(state);
  });
  return observed.filter((value, index) => value !== observed[index - 1]);
}

test('a version never lacks its schema, and its ID never seems free again', async () => {
  const requests: Request[] = [register, softDelete, hardDelete, ['DELETE /schemas/deleted']];
  const observed = await observeEachRecord(requests, (state) => {
    const schema = state.schema(1);
    const binding = schema?.content === undefined ? 'bound' : 'schema';
    const parts = [schema && binding, state.usesOf(1).size > 0 && 'version', state.highestPurgedId > 0 && 'purged'];
    return parts.filter(Boolean).join(' and ');
  });
  expect(observed).toEqual(['schema', 'schema and version', 'schema', 'bound', 'bound and purged', 'purged']);
});

test('a soft-deleted version is removed only after the one that replaces it exists', async () => {
  const versionsOf = (state: RegistryState) =>
    state
      .versions('s', true)
      .map(({ version }) => version)
      .join();
  expect(await observeEachRecord([register, softDelete, register], versionsOf)).toEqual(['', '1', '1,2', '2']);
});

test('a subject keeps its configuration until its last version is removed', async () => {
  const requests: Request[] = [['PUT /config/s', { compatibility: 'FULL' }], register, softDelete, hardDelete];
  const observed = await observeEachRecord(requests, (state) => {
    return `${state.config('s').compatibilityLevel} ${state.versions('s', true).length}`;
  });
  expect(observed).toEqual(['FULL 0', 'FULL 1', 'FULL 0', 'BACKWARD 0']);
});

const importMode: Request = ['PUT /mode/s?force=true', { mode: 'IMPORT' }];
const importing = (identity: object): Request => [register[0], { ...record('R'), ...identity }];

test.each<[string, Request[], Request, string]>([
  ['an ID outside of IMPORT mode', [], importing({ id: 7 }), 'needs IMPORT mode'],
  [
    'another GUID for an existing ID',
    [register, importMode],
    importing({ id: 1, guid: '00000000-0000-0000-0000-00000000000a' }),
    'ID 1 has GUID',
  ],
  [
    'a version number above int32',
    [importMode, importing({ id: 1, version: maxInt32 })],
    importing({ id: 2 }),
    'numbered up to',
  ],
  [
    'a purge in READONLY mode',
    [register, softDelete, hardDelete, ['PUT /mode', { mode: 'READONLY' }]],
    ['DELETE /schemas/deleted'],
    'the registry is in READONLY mode',
  ],
])('%s is rejected', async (_, earlier, [line, body], message) => {
  const { call } = startRegistry();
  for (const request of earlier) expect(await call(...request)).not.toHaveProperty('error_code');
  expect(await call(line, body)).toEqual({ error_code: 42205, message: expect.stringContaining(message) });
});

test('an import can give an ID a second version in the same subject', async () => {
  const { call } = startRegistry();
  for (const request of [register, importMode, importing({ id: 1, version: 3 })]) await call(...request);
  expect(await call('GET /subjects/s/versions')).toEqual([1, 3]);
});

test('IMPORT mode needs no force if only other subjects have versions that are not deleted', async () => {
  const { call } = startRegistry();
  for (const request of [register, softDelete]) await call(...request);
  await call('POST /subjects/t/versions', record('T'));
  expect(await call('PUT /mode/s', { mode: 'IMPORT' })).toEqual({ mode: 'IMPORT' });
});

test('a purge keeps a schema whose version is lost, because records may still carry its ID', async () => {
  const { call, topic } = startRegistry();
  await call(...register);
  topic.records.push(encodeRecord(change(['version', 's', 1], undefined), ''));
  expect(await call('DELETE /schemas/deleted')).toEqual({ purged: 0, remaining: 0 });
});

test('a schema keeps its owner when another principal registers it again', async () => {
  const { call, topic } = startRegistry();
  await call(...register);
  await call('POST /subjects/t/versions', record('R'), tenant('eve', '*'));
  expect(topic.records.filter((next) => next?.key === encodeKey(['schema', 1]))).toHaveLength(1);
});
