/** The result of probing an address with the Kafka protocol, and its description. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

export type ProbeResult =
  | { readonly kind: 'ok' }
  /** The host name cannot be resolved. */
  | { readonly kind: 'unknownHost' }
  /** No process listens on the port. */
  | { readonly kind: 'connectionRefused' }
  /**
   * The connection attempt or the request timed out. `isConnected` is true if the TCP connection was established, and
   * `isLargeRequest` is true if a small request succeeded before.
   */
  | { readonly kind: 'timeout'; readonly isConnected?: boolean | undefined; readonly isLargeRequest?: boolean }
  /** A broker responds to ApiVersions but not to other requests, because it has not loaded the metadata. */
  | { readonly kind: 'starting' }
  | { readonly kind: 'otherCluster'; readonly clusterId: string }
  | { readonly kind: 'otherBroker' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'http' }
  /** The listener uses TLS, and the client does not. */
  | { readonly kind: 'tls' }
  /** The client uses TLS, and the listener does not. */
  | { readonly kind: 'plaintext' }
  | { readonly kind: 'tlsFailed'; readonly message: string }
  | { readonly kind: 'sasl'; readonly mechanisms: readonly string[] }
  | { readonly kind: 'authenticationFailed'; readonly message: string }
  /** The client has no token, because its request to the identity provider has failed. */
  | { readonly kind: 'noToken'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string };

/** Classifies the error of a connection attempt or a request by the error codes in its chain of causes. */
export function probeResultOf(error: unknown): ProbeResult {
  const chain: (Error & { readonly code?: unknown })[] = [];
  for (let next = error; next instanceof Error; next = next.cause) chain.push(next);
  const text = chain.map(({ code, message }) => `${String(code)} ${message}`).join(' ');
  const message = chain.at(-1)?.message ?? String(error);
  if (text.includes('cannot obtain an OAUTHBEARER token')) return { kind: 'noToken', message };
  if (/ENOTFOUND|EAI_AGAIN/.test(text)) return { kind: 'unknownHost' };
  if (text.includes('ECONNREFUSED')) return { kind: 'connectionRefused' };
  if (chain.some(({ code }) => code === 'authentication')) {
    return { kind: 'authenticationFailed', message: chain[0]?.message ?? message };
  }
  if (/TIMED_?OUT|\btimeout\b|EHOSTUNREACH|ENETUNREACH|not ready within/.test(text)) return { kind: 'timeout' };
  return /certificate|ERR_TLS|ERR_SSL/i.test(text) ? { kind: 'tlsFailed', message } : { kind: 'failed', message };
}

/** Returns true if a process responded but the connection failed because of the TLS or SASL settings. */
export function isSecurityFailure({ kind }: ProbeResult): boolean {
  return ['tls', 'plaintext', 'tlsFailed', 'sasl', 'authenticationFailed', 'noToken'].includes(kind);
}

/** Describes a probe result as a phrase that completes a sentence starting with the address. */
export function behavior(probe: ProbeResult): string {
  switch (probe.kind) {
    case 'ok':
      return 'responds normally';
    case 'unknownHost':
      return 'cannot be resolved';
    case 'connectionRefused':
      return 'is not listening (connection refused)';
    case 'timeout':
      if (probe.isLargeRequest === true) return 'responds only to small requests (check the MTU and the bandwidth)';
      return probe.isConnected === true ? 'accepts connections but does not respond' : 'does not respond';
    case 'starting':
      return 'is running but has not received the cluster metadata from a controller';
    case 'otherCluster':
      return `belongs to another cluster (${probe.clusterId})`;
    case 'otherBroker':
      return 'belongs to another broker';
    case 'controller':
      return 'is a controller listener, not a client listener';
    case 'http':
      return 'serves HTTP, not the Kafka protocol';
    case 'tls':
      return 'requires TLS, but the connection used plaintext';
    case 'plaintext':
      return 'does not use TLS, but the connection did';
    case 'tlsFailed':
      return `failed the TLS handshake (${probe.message})`;
    case 'sasl':
      return `requires SASL authentication (${probe.mechanisms.join(', ')})`;
    case 'authenticationFailed':
      return `rejected the credentials (${probe.message})`;
    case 'noToken':
      return `requires a token from the identity provider, but ${probe.message}`;
    default:
      return `did not respond like a Kafka broker (${probe.message})`;
  }
}
