/**
 * Builds the response with which a broker rejects a request, for any API. The response is derived from the API's
 * schema: it repeats the topics, partitions or other items of the request, and carries the error in the outermost error
 * code field, as Kafka's own error responses do.
 */
import { Chunks, zeroUuid } from '@tidelog/base';
import type { Api, Field, Fields } from '@tidelog/protocol';

/** A decoded request or response, or a struct within one. */
export type Struct = Readonly<Record<string, unknown>>;

interface Rejection {
  readonly version: number;
  readonly errorCode: number;
  /** True if the error code of the current struct must stay 0, so that the error is reported for each of its items. */
  readonly isPerItem: boolean;
}

/** The APIs whose top-level error code concerns only the fetch session or the connection. */
const perItemApis = new Set(['Fetch', 'Metadata']);
/** The request fields that responses repeat under another name. */
const requestNames: Readonly<Record<string, string>> = { partitionIndex: 'partition', partition: 'partitionIndex' };

export function isErrorField(name: string): boolean {
  return /errorCode$/i.test(name);
}

export function errorResponse(api: Api, request: Struct, { version, errorCode }: Omit<Rejection, 'isPerItem'>): Struct {
  const rejection = { version, errorCode, isPerItem: perItemApis.has(api.name) };
  return structFor(api.response.declaration.fields, request, rejection);
}

/** Returns the name of the response's list of rejected items, or undefined if its top level carries the error. */
export function itemListOf(api: Api, version: number): string | undefined {
  const fields = presentIn(api.response.declaration.fields, version);
  if (!perItemApis.has(api.name) && fields.some(([name]) => isErrorField(name))) return undefined;
  return fields.find(([, field]) => hasErrorField(field, version))?.[0];
}

/** Returns the name of the field that lists the items of a request struct. */
export function listNameOf(source: Struct): string | undefined {
  return Object.keys(source).find((name) => Array.isArray(source[name]) && source[name].length > 0);
}

/** `source` is the part of the request that the struct refers to: a struct, or a name or number from a list. */
function structFor(fields: Fields, source: unknown, rejection: Rejection): Struct {
  const present = presentIn(fields, rejection.version);
  const carriesError = !rejection.isPerItem && present.some(([name]) => isErrorField(name));
  const given = typeof source === 'object' ? (source as Struct) : withKey(present, source);
  const inner = { ...rejection, isPerItem: false };
  const valueOf = (name: string, field: Field): unknown => {
    if (isErrorField(name)) return carriesError ? rejection.errorCode : 0;
    const itemFields = field.element?.fields;
    if (itemFields !== undefined && !carriesError && hasErrorField(field, rejection.version)) {
      const items = (given[listNameOf(given) ?? ''] ?? []) as readonly unknown[];
      return items.map((item) => structFor(itemFields, item, inner));
    }
    if (field.fields !== undefined) return structFor(field.fields, {}, { ...inner, errorCode: 0 });
    const repeated = given[name] ?? given[requestNames[name] ?? ''];
    return typeof repeated === 'string' || typeof repeated === 'number' ? repeated : emptyValueOf(field);
  };
  const required = present.filter(([, { options }]) => options.tag === undefined);
  return Object.fromEntries(required.map(([name, field]) => [name, valueOf(name, field)]));
}

/** Puts an item of a plain list into the first field of its type, for example a group ID into `groupId`. */
function withKey(fields: readonly [string, Field][], item: unknown): Struct {
  const wanted = typeof item === 'string' ? 'string' : 'int32';
  const [name = ''] = fields.find(([name, { kind }]) => kind === wanted && name !== 'errorMessage') ?? [];
  return { [name]: item };
}

function emptyValueOf({ kind, options }: Field): unknown {
  if (options.default !== undefined) return options.default;
  switch (kind) {
    case 'string':
      return '';
    case 'uuid':
      return zeroUuid;
    case 'bytes':
      return Buffer.alloc(0);
    case 'records':
      return Chunks.empty;
    case 'array':
      return [];
    case 'bool':
      return false;
    case 'int64':
      return -1;
    default:
      return 0;
  }
}

function hasErrorField({ element }: Field, version: number): boolean {
  return presentIn(element?.fields ?? {}, version).some(
    ([name, field]) => isErrorField(name) || hasErrorField(field, version),
  );
}

function presentIn(fields: Fields, version: number): [string, Field][] {
  return Object.entries(fields).filter(
    ([
      ,
      {
        options: { since = 0, until = Infinity },
      },
    ]) => since <= version && version <= until,
  );
}
