import { Chunks } from '@tidelog/base';
import { apis, ErrorCode, Fetch, OffsetFetch, type Field } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { errorResponse, type Struct } from './error-response.ts';

const errorCode = ErrorCode.REQUEST_TIMED_OUT;

function sampleOf({ kind, element, fields }: Pick<Field, 'kind'> & Partial<Field>, version: number): unknown {
  if (element !== undefined) return [sampleOf(element, version)];
  if (fields === undefined) {
    const samples: Struct = {
      string: 'a',
      uuid: 'AAAAAAAAAAAAAAAAAAAAAQ',
      bool: true,
      bytes: Buffer.of(1),
      records: Chunks.empty,
    };
    return samples[kind] ?? 1;
  }
  const present = Object.entries(fields).filter(
    ([, { options }]) => (options.since ?? 0) <= version && version <= (options.until ?? Infinity),
  );
  return Object.fromEntries(present.map(([name, field]) => [name, sampleOf(field, version)]));
}

test('every version of every API has an error response that can be encoded and contains the error', () => {
  const without: string[] = [];
  for (const api of Object.values(apis)) {
    for (let version = api.versions.min; version <= api.versions.max; version++) {
      const request = sampleOf({ kind: 'struct', fields: api.request.declaration.fields }, version) as Struct;
      const encoded = api.response.encode(errorResponse(api, request, { version, errorCode }), version);
      const text = JSON.stringify(api.response.decode(encoded, version));
      if (!text.includes(`rrorCode":${errorCode}`)) without.push(`${api.name} v${version}`);
    }
  }
  expect(without).toEqual([]);
});

test('a Fetch error is reported for each requested partition', () => {
  const request = { topics: [{ topic: 'orders', partitions: [{ partition: 2 }] }] };
  expect(errorResponse(Fetch, request, { version: 11, errorCode })).toMatchObject({
    errorCode: 0,
    responses: [{ topic: 'orders', partitions: [{ partitionIndex: 2, errorCode }] }],
  });
});

test('an OffsetFetch error is reported at the outermost level that the version has', () => {
  const topics = [{ name: 'orders', partitionIndexes: [2] }];
  const at = (version: number, request: Struct): Struct => errorResponse(OffsetFetch, request, { version, errorCode });
  expect(at(1, { topics })).toMatchObject({
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 2, errorCode }] }],
  });
  expect(at(5, { topics })).toMatchObject({ errorCode, topics: [] });
  expect(at(8, { groups: [{ groupId: 'g', topics }] })).toMatchObject({
    groups: [{ groupId: 'g', errorCode, topics: [] }],
  });
});
