/**
 * Recognizes misspelled keys whose loss would leave a node or client unsecured, less durable or in another cluster.
 * The match is stricter than that of a hint, because other distributions and Kubernetes set keys of their own.
 */
import { configDefinitions } from './config-tables.ts';
import { nearestKey } from './suggestions.ts';

const criticalKeys = [
  /^(ssl|sasl|security|authorizer|principal|delegation|topic\.policy)\./,
  /^admin\.(token|allowed|principal)/,
  /^(super\.users|allow\.everyone\.if\.no\.acl\.found|connections\.max\.reauth\.ms|http\.metrics\.token)$/,
  /(\.policy\.class\.name|^delete\.topic\.enable)$/,
  /(replication\.factor|min\.isr|^min\.insync\.replicas|^unclean\.leader\.election\.enable)$/,
  /^(log\.dirs?|metadata\.log\.dir|log\.cleanup\.policy|remote\.storage\.(url|sse.*)|storage\.format\.on\.start)$/,
  /^(log\.flush\.(before\.ack|interval\..*)|(log|offsets)\.retention\.(ms|minutes|hours|bytes))$/,
  /(listeners|listener\.names?|^listener\.security\.protocol\.map)$/,
  /^(process\.roles|controller\.quorum\.(voters|bootstrap\.servers)|bootstrap\.servers|schema\.registry\.url)$/,
];

/** The loss of these keys admits strangers, so they also match with another ending. */
const stems = new Map([
  ['authorizer.class.name', /^authori[sz](er|ation)($|\.class)/],
  ['ssl.client.auth', /^ssl\.client\.auth/],
]);

/** Returns the key for security, durability or an address that `unknown` was probably meant to be, if there is one. */
export function nearMissOf(unknown: string, known: readonly string[]): string | undefined {
  const key = unknown
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '.')
    .replaceAll(/^\.?(kafka\.(cfg\.)?)?|\.$/g, '');
  const meant = closest(key, known) ?? known.find((one) => lacksOneWord(key, one));
  if (meant !== undefined) return isCriticalKey(meant) ? meant : undefined;
  // The key may have a listener's prefix and a mechanism's, either of which may be the misspelled part.
  const [, prefix = '', listener, rest = ''] = /^([^.]+\.[^.]+)\.([^.]+)\.(.+)$/.exec(unknown) ?? [];
  if (closest(prefix.toLowerCase(), ['listener.name']) === undefined) return undefined;
  const [, mechanism = '', name = ''] = /^(plain\.|scram-sha-\d+\.|oauthbearer\.)?(.*)$/i.exec(rest) ?? [];
  const base = closest(name.toLowerCase(), known);
  if (base === undefined || !isCriticalKey(base)) return undefined;
  return `listener.name.${listener}.${mechanism}${base}`.toLowerCase();
}

export function isCriticalKey(key: string): boolean {
  return criticalKeys.some((pattern) => pattern.test(key));
}

function closest(key: string, known: readonly string[]): string | undefined {
  return nearestKey(key, known, key.length < 20 ? 2 : 3) ?? known.find((one) => stems.get(one)?.test(key));
}

/** Matches `authorizer.class` with `authorizer.class.name`, and `flush.before.ack` with `log.flush.before.ack`. */
function lacksOneWord(key: string, known: string): boolean {
  const words = known.split('.');
  return words.length > 2 && words.some((_, at) => words.toSpliced(at, 1).join('.') === key);
}

/** The `ssl.*` and `sasl.*` keys, which clients share with brokers. */
export function securityKeys(): string[] {
  return [...configDefinitions.broker.keys()].filter((key) => /^(ssl|sasl)\./.test(key));
}

/** Returns an unknown key for a message. A stray line can be a secret, so only text in the form of a key is shown. */
export function unknownKeyText(key: string, value: string): string {
  const isKey = /^[a-z][\w-]*(\.[\w-]+)+$/.test(key) || /^[a-z]+$/.test(key);
  return isKey && !/^=*$/.test(value) ? key : '[hidden]';
}
