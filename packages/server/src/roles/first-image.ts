/**
 * Delays requests until the broker's metadata image contains its own registration, and therefore everything committed
 * before it. Otherwise the broker would report existing topics as unknown, and clients would conclude that they do not
 * exist. Kafka also serves requests only after it has caught up with the metadata log.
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

/** Wraps the handlers so that they delay requests until the first image has been loaded. */
export function afterFirstImage(handlers: readonly BoundHandler[], first: FirstImage): BoundHandler[] {
  return handlers.map((bound) => ({
    ...bound,
    handle: (request, context) => {
      if (first.isLoaded) return bound.handle(request, context);
      return first.promise.then(() => bound.handle(request, context));
    },
  }));
}
