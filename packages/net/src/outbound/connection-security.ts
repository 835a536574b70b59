/** TLS and SASL settings of an outbound connection. */
import type { ConnectOptions } from '@tidelog/base';
import type { ClientMechanism } from '../sasl/mechanism.ts';

export interface ConnectionSecurity {
  /** Returns the TLS options. Called on every connect, because certificates can be rotated at runtime. */
  readonly tls?: (() => NonNullable<ConnectOptions['tls']>) | undefined;
  /** The SASL mechanism to authenticate with. If absent, the connection does not use SASL. */
  readonly sasl?: ClientMechanism | undefined;
}
