import type { LogEvent } from '@tidelog/base';
import { excerpt, isObject, measureJson, type JsonObject } from '@tidelog/schemas/untrusted-json';
import type { SchemaType } from '../formats/format.ts';
import type { RegistryOperation, RegistryRequest } from '../messages.ts';
import { maxInt32, maxReferences, maxSubjectBytes } from './limits.ts';
import { compatibilityLevels, globalScope, modes, type Config, type Mode, type Reference } from './records.ts';
import { fail, type ErrorKind } from './registry-error.ts';
import { latest } from './registry-state.ts';

/** These limits keep `JSON.parse` short. A schema is a single string in the body, so they do not restrict it. */
const maxBodyDepth = 32;
const maxBodyValues = 10_000;
const maxReferenceNameLength = 1024;
const maxAuditedLength = 200;

export const schemaTypes: readonly SchemaType[] = ['JSON', 'PROTOBUF', 'AVRO'];

/** A schema as a client submits it. */
export interface Submission {
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly Reference[];
  readonly contract: string | undefined;
}

/** A request's validated parameters and its authorization. Each getter throws a `RegistryError` for a bad value. */
export class ApiRequest {
  readonly query: URLSearchParams;
  readonly #request: RegistryRequest;
  readonly #parameters: Readonly<Record<string, string>>;
  #parsedBody: JsonObject | undefined;

  /** `parameters` are the variable segments of the path, still percent-encoded. */
  constructor(request: RegistryRequest, parameters: Readonly<Record<string, string>>, query: string) {
    this.#request = request;
    this.#parameters = parameters;
    this.query = new URLSearchParams(query);
  }

  /** The subject in the path, or `globalScope` if the path has none. */
  get subject(): string {
    return this.#parameters['subject'] === undefined ? globalScope : subjectName(this.parameter('subject'));
  }

  get version(): number {
    const text = this.parameter('version');
    if (text === 'latest' || text === '-1') return latest;
    return integer(/^\d+$/.test(text) ? Number(text) : text, 'version', 'INVALID_VERSION');
  }

  parameter(name: string): string {
    try {
      return decodeURIComponent(this.#parameters[name] ?? '');
    } catch {
      return fail('BAD_REQUEST', `the ${name} in the path has an invalid percent-encoding`);
    }
  }

  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === 'true';
  }

  /** The range of a list that the client has requested. A negative limit means no limit. */
  get page(): { offset: number; limit: number } {
    const [offset = 0, limit = -1] = ['offset', 'limit'].map((name) => {
      const text = this.query.get(name);
      if (text === null) return undefined;
      return /^-?\d+$/.test(text) ? Number(text) : fail('BAD_REQUEST', `${name} is ${excerpt(text)}, not an integer`);
    });
    return { offset, limit: limit < 0 ? Infinity : limit };
  }

  /** Java clients qualify the prefix with the wildcard context or the default context. */
  get subjectPrefix(): string {
    return (this.query.get('subjectPrefix') ?? '').replace(/^:[*.]:/, '');
  }

  get submission(): Submission {
    const { schema, schemaType, references, metadata, ruleSet } = this.#body;
    if (typeof schema !== 'string') invalid('INVALID_SCHEMA', 'schema', schema, 'the schema as a string');
    const type = oneOf(
      schemaType === '' ? 'AVRO' : (schemaType ?? 'AVRO'),
      schemaTypes,
      'schemaType',
      'INVALID_SCHEMA',
    );
    for (const [name, value] of Object.entries({ metadata, ruleSet })) {
      if (!isObject(value ?? {})) invalid('INVALID_SCHEMA', name, value, 'an object');
    }
    const contract = JSON.stringify({ metadata, ruleSet });
    const parsed = parseReferences(references ?? []);
    return { type, text: schema, references: parsed, contract: contract === '{}' ? undefined : contract };
  }

  /** The ID, version and GUID that the client has chosen. Clients send 0 or -1 for "none". */
  get identity(): { id: number | undefined; version: number | undefined; guid: string | undefined } {
    const chosen = (name: string, kind: ErrorKind): number | undefined => {
      const value = this.#body[name] ?? 0;
      return value === 0 || value === -1 ? undefined : integer(value, name, kind);
    };
    const id = chosen('id', 'INVALID_SCHEMA');
    const guid = id === undefined ? undefined : this.#body['guid'];
    if (guid !== undefined && !(typeof guid === 'string' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(guid))) {
      invalid('INVALID_SCHEMA', 'guid', guid, 'a UUID');
    }
    return { id, version: chosen('version', 'INVALID_VERSION'), guid: guid?.toLowerCase() };
  }

  get config(): Config {
    const { compatibility, compatibilityLevel, compatibilityPolicy, compatibilityGroup, normalize, ...rest } =
      this.#body;
    const kind = 'INVALID_CONFIG';
    const unsupported = Object.keys(rest).find((name) => rest[name] !== false);
    if (unsupported !== undefined) fail(kind, `the setting ${excerpt(unsupported)} is not supported`);
    if (typeof (normalize ?? false) !== 'boolean') invalid(kind, 'normalize', normalize, 'true or false');
    if (typeof (compatibilityGroup ?? '') !== 'string') invalid(kind, 'compatibilityGroup', compatibilityGroup, 'text');
    const level = compatibility ?? compatibilityLevel;
    return {
      ...(level !== undefined && { compatibilityLevel: oneOf(level, compatibilityLevels, 'compatibility', kind) }),
      ...(compatibilityPolicy !== undefined && {
        compatibilityPolicy: oneOf(compatibilityPolicy, ['STRICT', 'LENIENT'], 'compatibilityPolicy', kind),
      }),
      ...(typeof compatibilityGroup === 'string' && { compatibilityGroup }),
      ...(typeof normalize === 'boolean' && { normalize }),
    };
  }

  get mode(): Mode {
    return oneOf(this.#body['mode'], modes, 'mode', 'INVALID_MODE');
  }

  /** Describes the request after it has changed the registry. The response starts with the ID, versions or setting. */
  auditEvent(response: string): LogEvent {
    const { method, url, principal, host } = this.#request;
    const message = `schema registry ${method} ${url} by ${principal}`;
    const details = [response.slice(0, maxAuditedLength)];
    return { event: 'admin-change', message, principal, host, api: `registry ${method}`, details };
  }

  mayRead(subject: string): boolean {
    return this.#request.permissions.onTopic('DESCRIBE', topicOf(subject), 'filter');
  }

  /** Every principal may read the global settings, and changing them needs ALTER on the cluster. */
  authorize(operation: RegistryOperation, subject: string): void {
    if (subject === globalScope) {
      if (operation !== 'DESCRIBE') this.authorizeCluster('changing a global setting');
    } else if (!this.#request.permissions.onTopic(operation, topicOf(subject))) {
      const needed = `${operation} on topic '${topicOf(subject)}'`;
      fail('FORBIDDEN', `${this.#request.principal} is denied access to subject '${subject}': it needs ${needed}`);
    }
  }

  authorizeCluster(action: string): void {
    if (this.#request.permissions.altersCluster()) return;
    fail('FORBIDDEN', `${this.#request.principal} is denied access: ${action} needs ALTER on the cluster`);
  }

  /** The properties of the body, without those that are null. */
  get #body(): JsonObject {
    return (this.#parsedBody ??= parseBody(this.#request.body));
  }
}

/** Returns the one topic whose ACLs apply to a subject. */
function topicOf(subject: string): string {
  return subject.replace(/(?<=.)-(key|value)$/, '');
}

function subjectName(text: string): string {
  const subject = text.replace(/^:\.:/, '');
  if (/^:[.*]/.test(subject)) fail('INVALID_SUBJECT', `subject ${excerpt(text)} has a context, which is not supported`);
  if (subject !== '' && Buffer.byteLength(subject) <= maxSubjectBytes && !/\p{Cc}/u.test(subject)) return subject;
  return invalid('INVALID_SUBJECT', 'subject', text, `1 to ${maxSubjectBytes} bytes without control characters`);
}

function parseBody(text: string): JsonObject {
  const { depth, values } = measureJson(text);
  if (depth > maxBodyDepth || values > maxBodyValues) {
    const limits = `the limits are ${maxBodyDepth} and ${maxBodyValues}`;
    fail('UNPROCESSABLE', `the request body has depth ${depth} and ${values} values; ${limits}`);
  }
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch (error) {
    fail('BAD_REQUEST', `the request body is not valid JSON: ${(error as SyntaxError).message}`);
  }
  if (!isObject(body)) invalid('BAD_REQUEST', 'request body', body, 'an object');
  return Object.fromEntries(Object.entries(body).filter(([, value]) => value !== null));
}

function parseReferences(references: unknown): Reference[] {
  if (!Array.isArray(references) || references.length > maxReferences) {
    invalid('INVALID_SCHEMA', 'references', references, `an array of at most ${maxReferences} references`);
  }
  return references.map((reference: unknown) => {
    const { name, subject, version } = Object(reference) as JsonObject;
    if (typeof name !== 'string' || name.length > maxReferenceNameLength || typeof subject !== 'string') {
      const expected = `a name of at most ${maxReferenceNameLength} characters, a subject and a version`;
      invalid('INVALID_SCHEMA', 'reference', reference, expected);
    }
    const number = version === latest ? latest : integer(version, 'version of a reference', 'INVALID_SCHEMA');
    return { name, subject: subjectName(subject), version: number };
  });
}

function integer(value: unknown, name: string, kind: ErrorKind): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= maxInt32) return value;
  return invalid(kind, name, value, `an integer from 1 to ${maxInt32}`);
}

function oneOf<const T extends string>(value: unknown, choices: readonly T[], name: string, kind: ErrorKind): T {
  const choice = choices.find((candidate) => typeof value === 'string' && candidate === value.toUpperCase());
  return choice ?? invalid(kind, name, value, `one of ${choices.join(', ')}`);
}

function invalid(kind: ErrorKind, name: string, value: unknown, expected: string): never {
  return fail(kind, `invalid ${name}: got ${excerpt(value)}, expected ${expected}`);
}
