/** The REST API of a schema registry. */
import type { CompatibilityResult, RegistryConfig, RegistryMode, Schema, SchemaVersion } from './resources.ts';
import {
  SchemaRegistryError,
  Transport,
  type Request,
  type RetryOptions,
  type SchemaRegistryOptions,
} from './transport.ts';

interface ListOptions {
  /** Includes soft-deleted subjects and versions. */
  readonly deleted?: boolean | undefined;
}

interface ReadOptions extends RetryOptions {
  /** Returns a Protobuf schema as a base64 `FileDescriptorProto`. */
  readonly format?: 'serialized' | undefined;
}

interface NormalizeOptions {
  /** Normalizes the schema first, so that order and spelling without meaning do not affect its identity. */
  readonly normalize?: boolean | undefined;
}

interface ImportOptions {
  readonly id?: number | undefined;
  readonly version?: number | undefined;
  readonly guid?: string | undefined;
}

interface DeleteOptions {
  /** Hard-deletes. The registry requires a soft deletion first. */
  readonly permanent?: boolean | undefined;
}

const isObject: Request['expects'] = (body) => body.constructor === Object;
const hasId: Request['expects'] = ({ id }) => Number.isInteger(id);
const hasSchema: Request['expects'] = ({ schema }) => typeof schema === 'string';
const hasMode: Request['expects'] = ({ mode }) => typeof mode === 'string';
const isVersion: Request['expects'] = (body) => hasId(body) && hasSchema(body) && Number.isInteger(body['version']);

/** The requests of a `SchemaRegistry`. None is cached, and each rejects with a `SchemaRegistryError` if it fails. */
export class RegistryClient {
  readonly #transport: Transport;

  /**
   * Takes the options, or only their `url`. Sends no request.
   *
   * @throws TypeError if an option is invalid.
   */
  constructor(options: SchemaRegistryOptions | SchemaRegistryOptions['url']) {
    this.#transport = new Transport(typeof options === 'object' && 'url' in options ? options : { url: options });
  }

  /** Lists the subjects, or those that start with `prefix`. */
  async listSubjects(options: ListOptions & { readonly prefix?: string | undefined } = {}): Promise<string[]> {
    const subjects = new Set<string>();
    // Confluent's registry truncates the list without saying so. Other registries ignore the offset.
    for (;;) {
      const { size } = subjects;
      const query = { deleted: options.deleted, subjectPrefix: options.prefix, offset: size > 0 && String(size) };
      const request = { method: 'GET', path: ['subjects'], query, expects: Array.isArray } as const;
      for (const subject of await this.#transport.send<string[]>(request)) subjects.add(subject);
      if (subjects.size === size) return [...subjects];
    }
  }

  /** Lists the versions of a subject. Fails with error code 40401 if the subject does not exist. */
  listVersions(subject: string, { deleted }: ListOptions = {}): Promise<number[]> {
    const path = ['subjects', subject, 'versions'];
    return this.#transport.send({ method: 'GET', path, query: { deleted }, expects: Array.isArray });
  }

  /** Yields every version of every subject, including the soft-deleted ones. It sends one request per version. */
  async *allVersions(): AsyncGenerator<SchemaVersion & { readonly deleted: boolean }, void, undefined> {
    for (const subject of await this.listSubjects({ deleted: true })) {
      const all = await this.listVersions(subject, { deleted: true });
      const live = new Set(await this.listVersions(subject).catch(undefinedFor(40401)));
      for (const version of all)
        yield { ...(await this.getVersion(subject, version, { deleted: true })), deleted: !live.has(version) };
    }
  }

  /** Returns a version of a subject. Fails with error code 40401 or 40402 if the subject or version does not exist. */
  getVersion(
    subject: string,
    version: number | 'latest' = 'latest',
    { deleted, format, onRetry }: ListOptions & ReadOptions = {},
  ): Promise<SchemaVersion> {
    const path = ['subjects', subject, 'versions', version];
    return this.#schema({ method: 'GET', path, query: { deleted, format }, expects: isVersion, onRetry });
  }

  /** Returns the schema with an ID. Fails with error code 40403 if there is none. */
  getSchema(id: number, { format, onRetry }: ReadOptions = {}): Promise<Schema> {
    const path = ['schemas', 'ids', id];
    return this.#schema({ method: 'GET', path, query: { format }, expects: hasSchema, onRetry });
  }

  /**
   * Adds a schema to a subject unless the subject has it, and returns its ID. The options `id`, `version` and `guid`
   * require IMPORT mode. Fails with status 409 if the schema is incompatible, and with 422 if it is invalid.
   */
  async register(subject: string, schema: Schema, options: NormalizeOptions & ImportOptions = {}): Promise<number> {
    const { normalize, id, version, guid } = options;
    const path = ['subjects', subject, 'versions'];
    const body = { ...contentOf(schema), id, version, guid };
    const request = { method: 'POST', path, query: { normalize }, body, expects: hasId } as const;
    return (await this.#transport.send<{ id: number }>(request)).id;
  }

  /** Finds a schema in a subject. Fails with error code 40401 or 40403 if the subject or the schema does not exist. */
  lookup(subject: string, schema: Schema, options: NormalizeOptions & ListOptions = {}): Promise<SchemaVersion> {
    const path = ['subjects', subject];
    const query = { normalize: options.normalize, deleted: options.deleted };
    return this.#schema({ method: 'POST', path, query, body: contentOf(schema), expects: isVersion });
  }

  /** Checks a schema as `register` would, or against one `version`. Changes nothing. */
  async checkCompatibility(
    subject: string,
    schema: Schema,
    { version, normalize }: NormalizeOptions & { readonly version?: number | 'latest' | undefined } = {},
  ): Promise<CompatibilityResult> {
    const result = await this.#transport.send<{ is_compatible: boolean; messages?: string[] }>({
      method: 'POST',
      path: ['compatibility', 'subjects', subject, 'versions', version],
      query: { verbose: true, normalize },
      body: contentOf(schema),
      expects: (body) => typeof body['is_compatible'] === 'boolean',
    });
    return { isCompatible: result.is_compatible, messages: result.messages ?? [] };
  }

  /** Deletes a subject and returns its versions. A retry after a lost response fails with status 404. */
  deleteSubject(subject: string, { permanent }: DeleteOptions = {}): Promise<number[]> {
    const path = ['subjects', subject];
    return this.#transport.send({ method: 'DELETE', path, query: { permanent }, expects: Array.isArray });
  }

  /** Deletes one version. It takes no `'latest'`, because a retry would delete a second version. */
  async deleteVersion(subject: string, version: number, { permanent }: DeleteOptions = {}): Promise<void> {
    const path = ['subjects', subject, 'versions', version];
    await this.#transport.send({ method: 'DELETE', path, query: { permanent }, expects: (body) => Number(body) > 0 });
  }

  /** Returns the global settings, or a subject's own settings. Returns undefined if the subject has none. */
  async getConfig(subject?: string): Promise<RegistryConfig | undefined> {
    const request = { method: 'GET', path: ['config', subject], expects: isObject } as const;
    const config = await this.#transport.send<RegistryConfig>(request).catch(undefinedFor(40401, 40408));
    if (config?.['compatibilityLevel'] === undefined) return config;
    const { compatibilityLevel: compatibility, ...others } = config;
    return { ...others, compatibility } as RegistryConfig;
  }

  /** Changes the given settings of a subject, or the global ones if `subject` is undefined. */
  async setConfig(subject: string | undefined, config: RegistryConfig): Promise<void> {
    await this.#transport.send({ method: 'PUT', path: ['config', subject], body: config, expects: isObject });
  }

  /** Removes a subject's own settings, or resets the global ones. */
  async deleteConfig(subject?: string): Promise<void> {
    await this.#transport.send({ method: 'DELETE', path: ['config', subject], expects: () => true });
  }

  /** Returns the global mode, or a subject's own mode. Returns undefined if the subject has none. */
  async getMode(subject?: string): Promise<RegistryMode | undefined> {
    const request = { method: 'GET', path: ['mode', subject], expects: hasMode } as const;
    return (await this.#transport.send<{ mode: RegistryMode }>(request).catch(undefinedFor(40401, 40409)))?.mode;
  }

  /** Sets a subject's mode, or the global one if `subject` is undefined. IMPORT needs `force` if schemas exist. */
  async setMode(subject: string | undefined, mode: RegistryMode, options: { force?: boolean } = {}): Promise<void> {
    const path = ['mode', subject];
    await this.#transport.send({ method: 'PUT', path, query: options, body: { mode }, expects: hasMode });
  }

  /** Removes a subject's own mode. */
  async deleteMode(subject: string): Promise<void> {
    await this.#transport.send({ method: 'DELETE', path: ['mode', subject], expects: hasMode });
  }

  /** Registries may omit `schemaType` for Avro. */
  async #schema<T extends Schema>(request: Request): Promise<T> {
    const found = await this.#transport.send<T>(request);
    return { ...found, schemaType: found.schemaType ?? 'AVRO' };
  }
}

function contentOf({ schemaType, schema, references, metadata, ruleSet }: Schema): Schema {
  return { schemaType, schema, references, metadata, ruleSet };
}

export function undefinedFor(...errorCodes: readonly unknown[]): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof SchemaRegistryError && errorCodes.includes(error.errorCode))) throw error;
  };
}

/** A referenced schema, with the name under which it is referenced. */
export interface NamedSchema {
  readonly name: string;
  readonly schema: string;
}

const maxReferences = 1000;

/** Fetches the direct and indirect references of a schema. Each comes after its own references. */
export async function fetchReferences(
  client: RegistryClient,
  root: Pick<Schema, 'references'>,
  { format, onRetry }: ReadOptions = {},
): Promise<NamedSchema[]> {
  const seen = new Set<string>();
  const found: NamedSchema[] = [];
  async function visit({ references }: Pick<Schema, 'references'>): Promise<void> {
    for (const { name, subject, version } of references ?? []) {
      if (seen.has(name)) continue;
      seen.add(name);
      if (seen.size > maxReferences) throw new Error(`The schema has more than ${maxReferences} references`);
      const referenced = await client.getVersion(subject, version, { deleted: true, format, onRetry });
      await visit(referenced);
      found.push({ name, schema: referenced.schema });
    }
  }
  await visit(root);
  return found;
}
