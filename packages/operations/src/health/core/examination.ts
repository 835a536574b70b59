/** The observations of `tidelog doctor`: the result of probing each address, and the cluster's own metadata. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The result of probing an address with the Kafka protocol. */
export type ProbeResult =
  | { readonly kind: 'ok'; readonly clusterId: string }
  /** The host name cannot be resolved on this machine. */
  | { readonly kind: 'unknownHost' }
  /** Connection refused: no process listens on the port. */
  | { readonly kind: 'connectionRefused' }
  /** The connection attempt or the request timed out. */
  | { readonly kind: 'timeout' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'http' }
  | { readonly kind: 'tls' }
  | { readonly kind: 'sasl'; readonly mechanisms: readonly string[] }
  /** SASL authentication failed. */
  | { readonly kind: 'authenticationFailed'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string };

export interface BootstrapServer {
  readonly address: Address;
  readonly probe: ProbeResult;
}

export interface ExaminedBroker {
  readonly id: number;
  /** The broker's advertised address. */
  readonly address: Address;
  readonly isFenced: boolean;
  readonly probe: ProbeResult;
  /** Whether the process at the advertised address is this broker, or undefined if that cannot be determined. */
  readonly matchesId?: boolean | undefined;
}

export interface Examination {
  readonly bootstrap: readonly BootstrapServer[];
  readonly clusterId?: string | undefined;
  readonly brokers: readonly ExaminedBroker[];
  readonly partitions: PartitionCounts;
  /** The effective broker configuration. Empty if no broker returned it. */
  readonly settings: ReadonlyMap<string, string>;
}

export interface PartitionCounts {
  readonly all: number;
  /** The number of partitions without a leader. */
  readonly offline: number;
  readonly underReplicated: number;
  /** The names of the internal topics that already exist. */
  readonly internal: readonly string[];
}

export function addressText({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
