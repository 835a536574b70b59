/** What `tidelog doctor` has found out: who answers at which address, and what the cluster says of itself. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** What became of speaking Kafka at an address. */
export type Answer =
  | { readonly kind: 'serves'; readonly clusterId: string }
  /** This machine knows no host of that name. */
  | { readonly kind: 'unknownHost' }
  /** The host is there, and no process listens on the port. */
  | { readonly kind: 'rejected' }
  /** No connection, or no answer, within the time. */
  | { readonly kind: 'silent' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'http' }
  | { readonly kind: 'tls' }
  | { readonly kind: 'sasl'; readonly mechanisms: readonly string[] }
  /** It asked who connects, and does not believe it. */
  | { readonly kind: 'rejectsLogin'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string };

export interface BootstrapServer {
  readonly address: Address;
  readonly answer: Answer;
}

export interface ExaminedBroker {
  readonly id: number;
  /** Where the broker tells clients to connect to: its advertised listener. */
  readonly address: Address;
  readonly isFenced: boolean;
  readonly answer: Answer;
  /** Whether the process that answers there is this broker; undefined where it cannot be told. */
  readonly isItself?: boolean | undefined;
}

export interface Examination {
  readonly bootstrap: readonly BootstrapServer[];
  readonly clusterId?: string | undefined;
  readonly brokers: readonly ExaminedBroker[];
  readonly partitions: PartitionCounts;
  /** What the brokers' configuration comes to, where one of them tells it. */
  readonly settings: ReadonlyMap<string, string>;
}

export interface PartitionCounts {
  readonly all: number;
  /** Without a leader. */
  readonly offline: number;
  readonly underReplicated: number;
  /** The internal topics that are there already. */
  readonly internal: readonly string[];
}

export function addressText({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
