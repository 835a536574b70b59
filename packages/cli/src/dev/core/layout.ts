/**
 * Determines how many brokers `tidelog dev` starts. Existing data fixes the number: with fewer brokers the quorum may
 * have no majority and partitions no leaders, and additional nodes would not be members of the quorum.
 */

export interface LayoutQuestion {
  /** The value of --brokers, if given. */
  readonly asked: number | undefined;
  /** The number of brokers in the existing data, or undefined if there is no data. */
  readonly found: number | undefined;
}

export type Layout =
  | { readonly kind: 'start'; readonly brokers: number }
  | { readonly kind: 'otherLayout'; readonly asked: number; readonly found: number };

const defaultBrokers = 3;

export function layoutOf({ asked, found }: LayoutQuestion): Layout {
  if (asked !== undefined && found !== undefined && asked !== found) return { kind: 'otherLayout', asked, found };
  return { kind: 'start', brokers: asked ?? found ?? defaultBrokers };
}
