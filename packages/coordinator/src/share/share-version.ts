/** The `share.version` feature: level 1 enables share groups (KIP-932), and level 2 dead-letter topics (KIP-1191). */
import type { MetadataImage } from '@tidelog/metadata';

export function shareVersionOf(image: MetadataImage): number {
  return image.features.get('share.version') ?? 0;
}
