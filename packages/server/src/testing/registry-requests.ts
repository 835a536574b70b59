/** Sends requests to a schema registry. Unlike `fetch`, it can set the Host header and trust a test CA. */
import { request as httpRequest } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { json } from 'node:stream/consumers';
import { expect } from 'vitest';

export interface RegistryReply {
  readonly status: number | undefined;
  readonly body: { readonly id?: number; readonly schema?: string };
}

/** `line` is a method and a path, such as `GET /subjects`. */
export function send(
  url: string,
  line: string,
  options: RequestOptions & { body?: string } = {},
): Promise<RegistryReply> {
  const [method, path] = line.split(' ');
  const request = url.startsWith('https:') ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    request(url + path, { method, agent: false, ...options }, (response) => {
      json(response).then((body) => resolve({ status: response.statusCode, body: body as object }), reject);
    })
      .on('error', reject)
      .end(options.body);
  });
}

const schemaNamed = (name: string): string => JSON.stringify({ type: 'fixed', name, size: 1 });

/** Returns the body of a request that registers the schema with this name. */
export const registration = (name: string, more: object = {}): string =>
  JSON.stringify({ schema: schemaNamed(name), ...more });

/** Registers a schema under the subject `<name>-value`, and returns its ID. Retries status 503, as clients do. */
export async function register(url: string, name: string, more: object = {}): Promise<number> {
  for (;;) {
    const { status, body } = await send(url, `POST /subjects/${name}-value/versions`, {
      body: registration(name, more),
    });
    if (status === 503) continue;
    expect({ status, body }).toMatchObject({ status: 200 });
    return Number(body.id);
  }
}
