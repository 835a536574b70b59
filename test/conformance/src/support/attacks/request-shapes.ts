/** Builds requests of any API from its schema, with one chosen array filled to a given size. */
import { Chunks, must, zeroUuid } from '@tidelog/base';
import { apiByKey, ApiVersions, type Api, type Field, type Fields } from '@tidelog/protocol';
import type { RawClient } from '../raw-client.ts';

export interface ServedApi {
  readonly api: Api;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** Returns the APIs and versions that the client's listener advertises in its ApiVersions response. */
export async function servedApis(client: RawClient): Promise<ServedApi[]> {
  const response = await client.request(ApiVersions, 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  return must(response).apiKeys.map(({ apiKey, minVersion, maxVersion }) => {
    const api = must(apiByKey(apiKey));
    return { api, minVersion: Math.max(minVersion, api.request.versions.min), maxVersion };
  });
}

/** Returns the value of a field that is not an array or a struct. `index` is its position in the filled array. */
export type Scalars = (name: string, field: Field, index: number) => unknown;

export interface Shape {
  /** The length of each array, by its path such as `topics.partitions`. Other arrays are empty. */
  readonly lengths: ReadonlyMap<string, number>;
  readonly scalars?: Scalars;
}

/** Returns the paths of all arrays in one version of a request, outer ones first. */
export function arrayPaths(api: Api, version: number): string[] {
  const pathsIn = (fields: Fields, prefix: string): string[] =>
    fieldsOf(fields, version).flatMap(([name, field]) => {
      const inner = field.element?.fields ?? field.fields;
      const path = prefix + name;
      return [...(field.kind === 'array' ? [path] : []), ...(inner === undefined ? [] : pathsIn(inner, `${path}.`))];
    });
  return pathsIn(api.request.declaration.fields, '');
}

/**
 * Returns the array lengths for a request with `elements` array elements in total. Each array that encloses `path` gets
 * one element, and the array at `path` gets the rest.
 */
export function filling(paths: readonly string[], path: string, elements: number): Map<string, number> {
  const outer = paths.filter((other) => path.startsWith(`${other}.`));
  return new Map([...outer.map((other) => [other, 1] as const), [path, elements - outer.length]]);
}

export function shapedRequest(api: Api, version: number, { lengths, scalars = plainScalars }: Shape): unknown {
  const builderOf = (field: Field, name: string, path: string): ((index: number) => unknown) => {
    if (field.fields !== undefined) return structBuilder(field.fields, `${path}.`);
    if (field.element === undefined) return (index) => scalars(name, field, index);
    const element = builderOf(field.element, name, path);
    const length = lengths.get(path) ?? 0;
    return (outer) => Array.from({ length }, (_, index) => element(outer * length + index));
  };
  const structBuilder = (fields: Fields, prefix: string): ((index: number) => unknown) => {
    const builders = fieldsOf(fields, version).map(([name, field]) => ({
      name,
      build: builderOf(field, name, prefix + name),
    }));
    return (index) => {
      const value: Record<string, unknown> = {};
      for (const { name, build } of builders) value[name] = build(index);
      return value;
    };
  };
  return structBuilder(api.request.declaration.fields, '')(0);
}

/**
 * Generates field values that refer to no existing resource, so that the request returns immediately and changes
 * nothing.
 */
const plainScalars: Scalars = (name, { kind }, index) => {
  if (name === 'acks') return 1;
  switch (kind) {
    case 'string':
      return `?${index}`;
    case 'bool':
      return false;
    case 'uuid':
      return zeroUuid;
    case 'bytes':
      return noBytes;
    case 'records':
      return Chunks.empty;
    default:
      return kind === 'int32' ? index : 0;
  }
};

const noBytes = Buffer.alloc(0);

function fieldsOf(fields: Fields, version: number): [string, Field][] {
  return Object.entries(fields).filter(([, { options }]) => {
    return version >= (options.since ?? 0) && version <= (options.until ?? Infinity);
  });
}
