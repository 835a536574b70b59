/**
 * Preloaded with `--import` in place of Kubernetes' DNS. Resolves the fully qualified name of pod N of the Helm test to
 * its loopback address. Short names do not resolve, as for a client in another namespace.
 */
import dns from 'node:dns';

const { lookup } = dns;

dns.lookup = ((host: string, ...rest: unknown[]): unknown => {
  const ordinal = /^tidelog-(\d+)\.streaming\.svc\.cluster\.local$/.exec(host)?.[1];
  return Reflect.apply(lookup, dns, [ordinal === undefined ? host : `127.0.77.${Number(ordinal) + 1}`, ...rest]);
}) as typeof lookup;
