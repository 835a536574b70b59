/** TLS options. */
import { AsyncResource } from 'node:async_hooks';
import type { ConnectionOptions } from 'node:tls';
import { nodeTls } from '@tidelog/base';
import type { ConnectionSecurity } from '@tidelog/net';
import { bindCallbacks } from './async-context.ts';

/**
 * The `tls` option: a boolean, options for Node's `tls.connect`, or a function that returns them. The function is
 * called for every connection, which allows certificate rotation.
 */
export type TlsOptions = boolean | ConnectionOptions | (() => ConnectionOptions);

/** Converts the `tls` option to connection settings. Throws if a key or certificate cannot be parsed. */
export function tlsOf(choice: TlsOptions | undefined): ConnectionSecurity['tls'] {
  if (choice === undefined || choice === false) return undefined;
  if (typeof choice === 'function') return AsyncResource.bind(() => ({ ...bindCallbacks(choice()) }));
  const options = choice === true ? {} : choice;
  // Parse the certificates once instead of for every connection.
  const withContext = { secureContext: nodeTls().createSecureContext(options), ...bindCallbacks(options) };
  return () => withContext;
}
