/** How an outbound connection is secured before requests go over it. */
import type { ConnectOptions } from '@tidelog/core';
import type { ClientMechanism } from './sasl/mechanism.ts';

export interface ConnectionSecurity {
  /** TLS with these options; asked for at every connect, since certificates are replaced while a process runs. */
  readonly tls?: (() => NonNullable<ConnectOptions['tls']>) | undefined;
  /** How to log in then. */
  readonly sasl?: ClientMechanism | undefined;
}
