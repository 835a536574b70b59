/** Sends requests to a registry, with authentication, failover and retries. */
import { AsyncResource } from 'node:async_hooks';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { brandErrorClasses, errorMessage, realTime } from '@tidelog/client/serde';

/** The options of a `SchemaRegistry`. */
export interface SchemaRegistryOptions {
  /** The registry's URLs, as an array or separated by commas. After a failure, the client uses the next one. */
  readonly url: string | readonly string[];
  /**
   * A user for Basic authentication, or a Bearer token. A token function is called before each request.
   * @defaultValue the user and password in the URL, if any
   */
  readonly auth?:
    | { readonly username: string; readonly password: string }
    | { readonly token: string | (() => string | Promise<string>) }
    | undefined;
  /** Options of `tls.connect` for `https:` URLs, such as `ca`, `cert` and `key`. */
  readonly tls?: ConnectionOptions | undefined;
  /**
   * The time limit of each attempt, in milliseconds.
   * @defaultValue 15000
   */
  readonly requestTimeoutMs?: number | undefined;
  /**
   * How often a failing request is sent to each URL. The backoff doubles from 100 ms to at most 1 s.
   * @defaultValue 5
   */
  readonly attempts?: number | undefined;
}

/** A request that the registry has rejected, or that got no valid response. */
export class SchemaRegistryError extends Error {
  /** Always `'SchemaRegistryError'`. */
  override readonly name: string = 'SchemaRegistryError';
  /** The HTTP status, or undefined if there was no response. */
  readonly status: number | undefined;
  /** The registry's `error_code`, such as 40401 for an unknown subject. Undefined if the response has none. */
  readonly errorCode: number | undefined;
  /** True for an outage: no response, a 5xx, 408 or 429 status, or a response that is not from a registry. */
  readonly retriable: boolean;

  /** Applications catch this error and do not create it. */
  constructor(message: string, details: { status?: number; errorCode?: number; cause?: unknown } = {}) {
    super(message, 'cause' in details ? { cause: details.cause } : {});
    const { status, errorCode } = details;
    this.status = status;
    this.errorCode = errorCode;
    const isRejection = status === 401 || status === 403 || errorCode !== undefined;
    this.retriable = !isRejection || status === undefined || status >= 500 || status === 408 || status === 429;
  }
}

brandErrorClasses({ SchemaRegistryError });

/** An option of the requests that a deserializer makes. */
export interface RetryOptions {
  /** Called before each backoff, when the request has failed at every URL. */
  readonly onRetry?: ((error: unknown) => void) | undefined;
}

export interface Request extends RetryOptions {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path's segments, before percent-encoding. */
  readonly path: readonly (string | number | undefined)[];
  readonly query?: Readonly<Record<string, string | boolean | undefined>>;
  readonly body?: object;
  /** Recognizes a valid response, because a proxy may respond with status 200 while the registry is down. */
  readonly expects: (body: Record<string, unknown>) => boolean;
}

const maxResponseBytes = 32 * 1024 * 1024;
const mediaType = 'application/vnd.schemaregistry.v1+json';

export class Transport {
  readonly #urls: readonly URL[];
  /** The async context for the token function. Callers share requests, so it must not be that of one caller. */
  readonly #context = new AsyncResource('tidelog.registry');
  readonly #options: SchemaRegistryOptions;
  /** The index of the URL that responded last. */
  #preferred = 0;

  constructor(options: SchemaRegistryOptions) {
    const { url, attempts = 1, requestTimeoutMs = 1 } = options;
    const names = ['url', 'auth', 'tls', 'requestTimeoutMs', 'attempts'];
    const [unknown] = Object.entries(options).find(([key, value]) => value !== undefined && !names.includes(key)) ?? [];
    if (unknown !== undefined) throw new TypeError(`Unknown option "${unknown}": expected one of ${names.join(', ')}`);
    const texts = typeof url === 'string' ? url.split(',') : Array.from(url ?? []);
    this.#urls = texts.flatMap((text) => URL.parse(text) ?? []).filter(({ protocol }) => /^https?:$/.test(protocol));
    if (texts.length === 0 || this.#urls.length < texts.length)
      throw new TypeError('Invalid schema registry URL: expected http: or https: URLs, such as http://localhost:8081');
    if (!Number.isInteger(attempts) || attempts < 1)
      throw new TypeError(`Invalid attempts: expected a positive integer, got ${attempts}`);
    if (!Number.isInteger(requestTimeoutMs) || requestTimeoutMs < 1)
      throw new TypeError(`Invalid requestTimeoutMs: expected a positive integer, got ${requestTimeoutMs}`);
    this.#options = options;
  }

  async send<T>(request: Request): Promise<T> {
    const { attempts = 5 } = this.#options;
    const { length } = this.#urls;
    const first = this.#preferred;
    for (let attempt = 1; ; attempt++) {
      const index = (first + attempt - 1) % length;
      try {
        const body = await this.#attempt(this.#urls[index] as URL, request);
        this.#preferred = index;
        return body as T;
      } catch (error) {
        const isRetriable = error instanceof SchemaRegistryError && error.retriable;
        if (!isRetriable) this.#preferred = index;
        if (!isRetriable || attempt >= attempts * length) throw error;
        if (attempt % length !== 0) continue;
        request.onRetry?.(error);
      }
      const backoffMs = Math.min(1000, 50 * 2 ** (attempt / length)) * (1 - 0.2 * Math.random());
      await new Promise<void>((resolve) => void realTime.after(backoffMs, resolve));
    }
  }

  async #attempt(url: URL, request: Request): Promise<unknown> {
    const path = url.pathname.replace(/\/$/, '') + targetOf(request);
    const failed = `Schema registry request ${request.method} ${url.origin}${path} failed`;
    const { requestTimeoutMs = 15_000 } = this.#options;
    const timeout = new AbortController();
    const timer = realTime.after(requestTimeoutMs, () => timeout.abort());
    const { status, text } = await this.#exchange(url, path, request, timeout.signal)
      .catch((cause: unknown) => {
        const reason = timeout.signal.aborted ? `no response in ${requestTimeoutMs} ms (requestTimeoutMs)` : undefined;
        throw new SchemaRegistryError(`${failed}: ${reason ?? errorMessage(cause)}`, { cause });
      })
      .finally(() => timer.cancel());
    const body = tryParse(text);
    const fields = Object(body) as Record<string, unknown>;
    if (status === 200 && body !== undefined && request.expects(fields)) return body;
    const { error_code: errorCode, message } = fields;
    if (status >= 400 && typeof errorCode === 'number')
      throw new SchemaRegistryError(`${failed} with error ${errorCode}: ${String(message)}`, { status, errorCode });
    const excerpt = JSON.stringify(text.slice(0, 200));
    throw new SchemaRegistryError(`${failed} with status ${status} and the unexpected body ${excerpt}`, { status });
  }

  async #exchange(url: URL, path: string, { method, body }: Request, signal: AbortSignal) {
    const { auth, tls } = this.#options;
    const headers = {
      accept: `${mediaType}, application/json`,
      ...(body !== undefined && { 'content-type': mediaType }),
      ...(auth !== undefined && {
        authorization: await this.#context.runInAsyncScope(() => authorizationOf(auth, signal)),
      }),
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
      send(url, { ...tls, method, path, headers, signal }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > maxResponseBytes) throw new Error(`the response exceeds ${maxResponseBytes} bytes`);
      chunks.push(chunk);
    }
    return { status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() };
  }
}

async function authorizationOf(auth: NonNullable<SchemaRegistryOptions['auth']>, signal: AbortSignal): Promise<string> {
  if ('username' in auth) return `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}`;
  const aborted = new Promise<never>((_, reject) => signal.addEventListener('abort', reject));
  return `Bearer ${await Promise.race([aborted, typeof auth.token === 'string' ? auth.token : auth.token()])}`;
}

function targetOf({ path, query = {} }: Request): string {
  // Without its subject, a request would change the global settings.
  if (path.includes('')) throw new TypeError('Invalid subject: expected a name, got an empty string');
  const segments = path.flatMap((segment) => (segment === undefined ? [] : `/${encodeURIComponent(segment)}`));
  const parameters = Object.entries(query).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : `${name}=${encodeURIComponent(value)}`,
  );
  return segments.join('') + (parameters.length === 0 ? '' : `?${parameters.join('&')}`);
}

function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
