/** Delays a client's requests before they are sent. Unlike `cluster.intercept`, this also works with Apache Kafka. */
import { vi } from 'vitest';
import type { Kafka } from '../index.ts';

export interface HeldRequests extends Disposable {
  /** Resolves when the first request is being held. */
  readonly first: Promise<void>;
  /** Sends the held requests, and holds no more. */
  readonly release: () => void;
}

/** Holds the requests of one API, optionally only those whose JSON contains `text`. */
export function holdRequests({ cluster }: Kafka, apiName: string, text = ''): HeldRequests {
  const first = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  const send = cluster.requestOnce.bind(cluster);
  const spy = vi.spyOn(cluster, 'requestOnce').mockImplementation(async (target, api, request, options) => {
    const body = (): unknown => (typeof request === 'function' ? request(api.versions.max) : request);
    if (api.name === apiName && (text === '' || JSON.stringify(body()).includes(text))) {
      first.resolve();
      await released.promise;
    }
    return await send(target, api, request, options);
  });
  const release = (): void => {
    spy.mockRestore();
    released.resolve();
  };
  return { first: first.promise, release, [Symbol.dispose]: release };
}
