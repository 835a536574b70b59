/**
 * The console's client for the built-in schema registry or an external one. Producers choose the schema IDs, and any
 * binary payload can resemble one, so the rate of lookups and the size of responses are limited.
 */
import { errorMessage } from '@tidelog/base';
import type { RegistryResponse } from '@tidelog/registry';
import { RequestError } from '../api/request-error.ts';
import { messageOf, type DecodingFailure, type Schema } from './core/decoding.ts';

export interface SchemaRegistryOptions {
  /** The base URL, without credentials. */
  readonly url: string;
  /** The value of the Authorization header. */
  readonly authorization: string | undefined;
}

/** Sends a request to the built-in registry with the permissions of one user. It is a POST if it has a body. */
type BuiltInRegistry = (url: string, body?: string) => Promise<RegistryResponse>;

/** A schema, or the reason why it is unavailable. */
export type SchemaLookup = Schema | DecodingFailure;

interface RegisteredSchema {
  readonly schema: string;
  readonly schemaType?: string;
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[] | null;
}

/** The state of one lookup, which includes the schema's references. */
interface Download {
  readonly signal: AbortSignal;
  readonly seen: Set<string>;
  readonly references: Schema['references'][number][];
  bytes: number;
}

const formats = new Map<string, Schema['format']>([
  ['AVRO', 'Avro'],
  ['PROTOBUF', 'Protobuf'],
  ['JSON', 'JSON Schema'],
]);

const timeoutMs = 5000;
const postTimeoutMs = 30_000;
const maxSchemaBytes = 1024 * 1024;
const maxResponseBytes = 8 * 1024 * 1024;
const maxReferences = 100;
const maxCachedCharacters = 8 * 1024 * 1024;
/** The lookup limit applies per period. Failures are cached until the period ends. */
const periodMs = 10_000;
const maxLookupsPerPeriod = 100;

/** Returns an error that concerns one request. Any other error means that the registry is unavailable. */
function rejection(status: number, message: string): RequestError {
  return new RequestError(status, status === 404 ? 'SCHEMA_NOT_FOUND' : 'SCHEMA_UNREADABLE', message);
}

/** These say that the schema does not exist or cannot be used. Any other failure, such as denied access, can end. */
const schemaErrorStatuses: ReadonlySet<number> = new Set([404, 422]);

function temporary(error: string): DecodingFailure {
  return { error, isTemporary: true };
}

function startDownload(): Download {
  return { signal: AbortSignal.timeout(timeoutMs), seen: new Set(), references: [], bytes: 0 };
}

function formatOf({ schemaType }: RegisteredSchema): Schema['format'] {
  const format = formats.get(schemaType ?? 'AVRO');
  if (format === undefined) throw rejection(422, 'its type is not AVRO, PROTOBUF or JSON');
  return format;
}

export class SchemaRegistry {
  readonly #source: SchemaRegistryOptions | BuiltInRegistry;
  readonly #isBuiltIn: boolean;
  readonly #schemas = new Map<number, Schema>();
  #cachedCharacters = 0;
  /** The lookups of the current period. */
  readonly #lookups = new Map<number, Promise<SchemaLookup>>();
  #periodEndsAt = 0;
  #outage: SchemaLookup | undefined;

  constructor(source: SchemaRegistryOptions | BuiltInRegistry) {
    this.#source = source;
    this.#isBuiltIn = typeof source === 'function';
  }

  /** Returns the response to a GET request. @throws {RequestError} with status 503 if the registry is unavailable. */
  async read<T>(path: string): Promise<T> {
    return (await this.#get(path, startDownload(), maxResponseBytes).catch((error) => this.#reject(error))) as T;
  }

  /** Returns the response to a POST request. Throws like {@link read}, or with the registry's reason. */
  async post<T>(path: string, body: object): Promise<T> {
    try {
      const response = await this.#fetch(path, AbortSignal.timeout(postTimeoutMs), JSON.stringify(body));
      if (!this.#isBuiltIn) await checkAccess(response);
      const { ok, status } = response;
      const reply = await readJson(response, startDownload(), maxResponseBytes);
      if (ok) return reply as T;
      const { message = `HTTP status ${status}` } = reply as { readonly message?: string };
      if (status >= 500) throw new Error(message);
      throw new RequestError(status, status === 404 ? 'SCHEMA_NOT_FOUND' : 'SCHEMA_REJECTED', message);
    } catch (error) {
      return this.#reject(error);
    }
  }

  /** Returns a subject's latest schema, or undefined if the subject does not exist. Throws like {@link read}. */
  async latest(subject: string): Promise<Schema | undefined> {
    const download = startDownload();
    const path = `subjects/${encodeURIComponent(subject)}/versions/latest`;
    const registered = await this.#getSchema(path, download).catch((error: unknown) =>
      error instanceof RequestError && error.statusCode === 404 ? undefined : this.#reject(error),
    );
    if (registered === undefined) return undefined;
    await this.#addReferences(registered, download).catch((error) => this.#reject(error));
    const { id, schema: text } = registered as RegisteredSchema & { readonly id: number };
    return { id, format: formatOf(registered), text, references: download.references };
  }

  /** Never rejects. */
  async lookUp(id: number): Promise<SchemaLookup> {
    if (performance.now() >= this.#periodEndsAt) {
      this.#periodEndsAt = performance.now() + periodMs;
      this.#lookups.clear();
      this.#outage = undefined;
    }
    const known = this.#schemas.get(id) ?? this.#lookups.get(id) ?? this.#outage;
    if (known !== undefined) return await known;
    if (this.#lookups.size >= maxLookupsPerPeriod) {
      return temporary(`Schema ${id} was not requested, because the records have too many schema IDs. Retry later`);
    }
    const lookup = this.#load(id).catch((cause: unknown) => this.#failure(id, cause));
    this.#lookups.set(id, lookup);
    return await lookup;
  }

  #reject(error: unknown): never {
    if (error instanceof RequestError) throw error;
    throw new RequestError(503, 'SCHEMA_REGISTRY_UNAVAILABLE', this.#outageText(error));
  }

  #failure(id: number, error: unknown): SchemaLookup {
    if (error instanceof RequestError) {
      const text = `Cannot load schema ${id}: ${error.message}`;
      return schemaErrorStatuses.has(error.statusCode) ? { error: text } : temporary(text);
    }
    this.#outage = temporary(this.#outageText(error));
    this.#periodEndsAt = performance.now() + periodMs;
    return this.#outage;
  }

  #outageText(error: unknown): string {
    const fix = this.#isBuiltIn ? 'Retry later' : 'Check admin.schema.registry.url';
    return `The schema registry is unavailable (${messageOf(errorMessage(rootCauseOf(error)))}). ${fix}`;
  }

  async #load(id: number): Promise<Schema> {
    const download = startDownload();
    const registered = await this.#getSchema(`schemas/ids/${id}`, download);
    const format = formatOf(registered);
    // A JSON Schema payload is plain JSON, so decoding it does not need the references.
    if (format !== 'JSON Schema') await this.#addReferences(registered, download);
    const schema = { id, format, text: registered.schema, references: download.references };
    if (this.#isBuiltIn) {
      // The registry has its schemas in memory. Without a second cache, every lookup applies the current ACLs.
      this.#lookups.delete(id);
      return schema;
    }
    if (this.#cachedCharacters > maxCachedCharacters) {
      this.#schemas.clear();
      this.#cachedCharacters = 0;
    }
    this.#cachedCharacters += download.bytes + 1000;
    this.#schemas.set(id, schema);
    // A finished lookup still counts toward the limit, but must not keep its schema in memory.
    this.#lookups.set(id, Promise.resolve(temporary(`Schema ${id} was evicted from the cache. Retry later`)));
    return schema;
  }

  async #addReferences({ references }: RegisteredSchema, download: Download): Promise<void> {
    for (const { name, subject, version } of references ?? []) {
      // URL parsing would resolve the subjects "." and ".." to other paths.
      if (/^\.{0,2}$/.test(subject) || !Number.isInteger(version)) throw rejection(422, 'it has an invalid reference');
      const path = `subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`;
      // As in the serdes, the first reference with a name applies.
      if (download.seen.has(name)) continue;
      download.seen.add(name);
      if (download.seen.size > maxReferences) {
        throw rejection(422, `it has more than ${maxReferences} references`);
      }
      const referenced = await this.#getSchema(path, download);
      await this.#addReferences(referenced, download);
      download.references.push({ name, text: referenced.schema });
    }
  }

  async #getSchema(path: string, download: Download): Promise<RegisteredSchema> {
    const registered = (await this.#get(path, download)) as RegisteredSchema | null;
    if (typeof registered?.schema !== 'string') throw new Error('the response is not a schema');
    return registered;
  }

  async #get(path: string, download: Download, maxBytes = maxSchemaBytes): Promise<unknown> {
    const response = await this.#fetch(path, download.signal);
    const { ok, status, body } = response;
    if (!ok && this.#isBuiltIn) {
      const { message } = (await response.json()) as { message: string };
      throw status < 500 ? rejection(status, message) : new Error(message);
    }
    await checkAccess(response);
    if (!ok || body === null) {
      await body?.cancel();
      throw status === 404 ? rejection(404, `the schema registry has no ${path}`) : new Error(`HTTP status ${status}`);
    }
    return await readJson(response, download, maxBytes);
  }

  async #fetch(path: string, signal: AbortSignal, body?: string): Promise<Response> {
    if (typeof this.#source === 'function') {
      const response = await this.#source(`/${path}`, body);
      return new Response(response.body, { status: response.status });
    }
    const { url, authorization } = this.#source;
    const headers = {
      accept: 'application/json',
      ...(body !== undefined && { 'content-type': 'application/json' }),
      ...(authorization !== undefined && { authorization }),
    };
    const post = body !== undefined && { method: 'POST', body };
    // Reject redirects, so that the broker contacts only the configured server.
    return await fetch(`${url.replace(/\/+$/, '')}/${path}`, { ...post, headers, redirect: 'error', signal });
  }
}

/** Throws if an external registry has rejected the console's own credentials. */
async function checkAccess({ status, body }: Response): Promise<void> {
  if (status !== 401 && status !== 403) return;
  await body?.cancel();
  const fix = 'check admin.schema.registry.basic.auth.user.info or admin.schema.registry.bearer.auth.token';
  throw rejection(403, `the schema registry denied access with HTTP status ${status}; ${fix}`);
}

async function readJson({ body }: Response, download: Download, maxBytes: number): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    download.bytes += chunk.length;
    if (download.bytes > maxBytes) throw rejection(422, `the registry's response is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    // The parser's message would quote the response to console users.
    throw new Error('the response is not JSON');
  }
}

/** `fetch` wraps the error of a connection or a proxy in errors that explain nothing. */
function rootCauseOf(error: unknown): unknown {
  return error instanceof Error && error.cause instanceof Error ? rootCauseOf(error.cause) : error;
}
