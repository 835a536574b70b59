/**
 * Reads from an identity provider's token and JWKS endpoints (KIP-768). An endpoint is an HTTP, HTTPS or `file:` URL.
 * Requests use the options of Node's global agents, so its proxy variables apply.
 */
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { createHttpsAgent, errorMessage, type Millis } from '@tidelog/base';
import { decodeText } from '@tidelog/base/text-file';
import type { Properties } from '@tidelog/config';
import { tlsOfProperties } from '../tls/client-tls.ts';
import type { ReadFile } from '../tls/key-stores.ts';

interface ProviderRequest {
  /** Names the request in errors. */
  readonly purpose: 'token' | 'JWKS';
  readonly timeoutMs: Millis;
  readonly post?: { readonly authorization: string; readonly form: URLSearchParams };
}

export function isEndpointUrl(url: string): boolean {
  return /^(https?|file):$/.test(URL.parse(url)?.protocol ?? '');
}

export class IdentityProvider {
  readonly jaasOptions: Properties;
  readonly #readFile: ReadFile;
  #tls: Promise<ConnectionOptions> | undefined;

  /** As in Kafka, only the `ssl.*` options of the JAAS entry apply to the provider, and not those for brokers. */
  constructor(jaasOptions: Properties, readFile: ReadFile) {
    this.jaasOptions = jaasOptions;
    this.#readFile = readFile;
  }

  /** Reads the stores once. Rejects with a ConfigError if one is unusable. */
  loadTls(): Promise<ConnectionOptions> {
    return (this.#tls ??= tlsOfProperties(this.jaasOptions, this.#readFile));
  }

  /** Returns the parsed body of a successful response. Every error names the endpoint and the cause. */
  async read<T>(url: URL, request: ProviderRequest, parse: (body: string) => T): Promise<T> {
    try {
      if (url.protocol === 'file:') {
        const path = fileURLToPath(url);
        return parse(decodeText(await this.#readFile(path), path));
      }
      const { status, body } = await send(url, await this.loadTls(), request);
      if (status < 300) return parse(body);
      const { error } = fieldsOf(body);
      const message = typeof error === 'string' ? `${error} (HTTP status ${status})` : `HTTP status ${status}`;
      throw Object.assign(new Error(message), { statusCode: status });
    } catch (cause) {
      const endpoint = `${url.protocol}//${url.host}${url.pathname}`;
      const message = `the ${request.purpose} request to ${endpoint} failed: ${errorMessage(cause)}`;
      throw new Error(message, { cause });
    }
  }
}

/** Returns the fields of a JSON object, or none for any other text. The parser's error could quote a token. */
export function fieldsOf(body: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(body)) as Record<string, unknown>;
  } catch {
    return {};
  }
}

async function send(url: URL, tls: ConnectionOptions, { timeoutMs, post }: ProviderRequest) {
  const { request } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const { options } = process.getBuiltinModule('node:https').globalAgent;
  const agent = url.protocol === 'https:' ? createHttpsAgent({ ...options, keepAlive: false }) : undefined;
  const signal = AbortSignal.timeout(timeoutMs);
  const headers = {
    accept: 'application/json',
    'user-agent': 'tidelog',
    ...(post && { authorization: post.authorization, 'content-type': 'application/x-www-form-urlencoded' }),
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // A request that waits for a proxy's tunnel does not report its abort. The agent's timeout closes its socket.
      signal.addEventListener('abort', reject);
      request(url, { ...tls, agent, method: post ? 'POST' : 'GET', headers, signal }, resolve)
        .on('error', reject)
        .end(post?.form.toString());
    });
    return { status: response.statusCode ?? 0, body: (await response.setEncoding('utf8').toArray()).join('') };
  } catch (error) {
    throw signal.aborted ? new DOMException(`no response within ${timeoutMs} ms`, 'TimeoutError') : error;
  }
}
