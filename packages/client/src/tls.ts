/** `tls` of a client's options: true, Node's options, or a function that gives them. */
import type { ConnectionOptions } from 'node:tls';
import { nodeTls } from '@tidelog/core';
import type { ConnectionSecurity } from '@tidelog/net';

/** A function is asked at each connection, for certificates that are replaced while the program runs. */
export type TlsOptions = boolean | ConnectionOptions | (() => ConnectionOptions);

/** Throws when a key or certificate among them cannot be read. */
export function tlsOf(choice: TlsOptions | undefined): ConnectionSecurity['tls'] {
  if (choice === undefined || choice === false) return undefined;
  if (typeof choice === 'function') return choice;
  const options = choice === true ? {} : choice;
  // Certificates are parsed once and not for each connection.
  const withContext = { secureContext: nodeTls().createSecureContext(options), ...options };
  return () => withContext;
}
