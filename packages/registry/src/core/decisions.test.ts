import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { record, startRegistry } from '../testing/test-registry.ts';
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
