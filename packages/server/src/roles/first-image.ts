/**
 * Requests wait until the broker knows the cluster that it serves: until its image of the metadata holds its own
 * registration, and with that everything committed before it. A broker that answered earlier would say of every topic
 * that there is no such thing, which clients take for the truth (Kafka, too, serves only after its first catching up).
 */
import type { Uuid } from '@tidelog/core';
import type { MetadataLoader } from '@tidelog/metadata';
import type { BoundHandler } from '@tidelog/net';
import type { FirstImage } from '@tidelog/security';

export interface FirstImageOptions {
  readonly loader: MetadataLoader;
  readonly nodeId: number;
  readonly incarnationId: Uuid;
}

export function firstImageOf({ loader, nodeId, incarnationId }: FirstImageOptions): FirstImage {
  const { promise, resolve } = Promise.withResolvers<void>();
  const first = { isLoaded: false, promise };
  loader.addPublisher({
    name: 'first-image',
    onMetadata: (image) => {
      if (first.isLoaded || image.cluster.broker(nodeId)?.incarnationId !== incarnationId) return;
      first.isLoaded = true;
      resolve();
    },
  });
  return first;
}

/** The handlers, each holding its requests back until then. */
export function afterFirstImage(handlers: readonly BoundHandler[], first: FirstImage): BoundHandler[] {
  return handlers.map((bound) => ({
    ...bound,
    handle: (request, context) => {
      if (first.isLoaded) return bound.handle(request, context);
      return first.promise.then(() => bound.handle(request, context));
    },
  }));
}
