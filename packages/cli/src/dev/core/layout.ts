/**
 * Determines how many brokers `tidelog dev` starts. If the data directory already has a cluster, the number of brokers
 * cannot change. With fewer brokers, the quorum could lose its majority and partitions could lose their leaders. With
 * more, the additional brokers would not be members of the quorum.
 */

export interface LayoutInput {
  /** The value of --brokers, if given. */
  readonly requested: number | undefined;
  /** The number of brokers in the existing data, or undefined if there is no data. */
  readonly found: number | undefined;
}

export type Layout =
  | { readonly kind: 'start'; readonly brokers: number }
  | { readonly kind: 'mismatch'; readonly requested: number; readonly found: number };

const defaultBrokers = 3;

export function layoutOf({ requested, found }: LayoutInput): Layout {
  if (requested !== undefined && found !== undefined && requested !== found)
    return { kind: 'mismatch', requested, found };
  return { kind: 'start', brokers: requested ?? found ?? defaultBrokers };
}
