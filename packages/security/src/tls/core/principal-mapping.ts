/**
 * Implements `ssl.principal.mapping.rules` (KIP-371), which maps a certificate's distinguished name to a user name. The
 * first rule that matches the whole name applies.
 *
 *   RULE:^CN=(.*?),OU=Billing.*$/$1/L, DEFAULT      CN=Alice,OU=Billing,O=Acme  ─▶  alice
 */
import { ConfigError } from '@tidelog/config';

const key = 'ssl.principal.mapping.rules';
/** Matches `DEFAULT` or `RULE:pattern/replacement/[LU]`, where only an unescaped slash ends a part. */
const rule = /^\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:[,\n]|$)/;

/** Maps a distinguished name to a user name, or to undefined if no rule matches. */
export type PrincipalMapping = (distinguishedName: string) => string | undefined;

export function principalMapping(rules: string): PrincipalMapping {
  const mappings: PrincipalMapping[] = [];
  for (let rest = rules; rest.trim() !== '';) {
    const match = rule.exec(rest);
    if (match === null) {
      throw new ConfigError(
        key,
        `${key}: invalid rule "${rest.trim()}": expected DEFAULT or RULE:pattern/replacement/`,
      );
    }
    const [whole, byDefault, pattern = '', replacement = '', letters = ''] = match;
    mappings.push(byDefault === undefined ? mappingOf(pattern, replacement, letters) : (name) => name);
    rest = rest.slice(whole.length);
  }
  return (name) => {
    for (const mapping of mappings) {
      const found = mapping(name);
      if (found !== undefined) return found;
    }
    return undefined;
  };
}

function mappingOf(pattern: string, replacement: string, letters: string): PrincipalMapping {
  // Reject escapes that have a special meaning in Java regexes, because JavaScript would silently match them as plain
  // letters.
  const foreign = pattern.match(/\\./g)?.find((escape) => /[AEGHNPQRVXZaehpz]/.test(escape));
  if (foreign !== undefined)
    throw new ConfigError(key, `${key}: pattern "${pattern}" uses the Java-only escape ${foreign}`);
  const whole = expressionOf(`^(?:${pattern})$`, pattern);
  const all = expressionOf(pattern, pattern, 'g');
  return (name) => {
    if (!whole.test(name)) return undefined;
    const found = name.replace(all, (...match: unknown[]) => {
      return replacement.replaceAll(/\\(.)|\$(\d)/g, (_, character?: string, group?: string) => {
        const text = match[Number(group)];
        return character ?? (typeof text === 'string' ? text : '');
      });
    });
    if (letters === 'L') return found.toLowerCase();
    return letters === 'U' ? found.toUpperCase() : found;
  };
}

function expressionOf(source: string, pattern: string, flags = ''): RegExp {
  try {
    return new RegExp(source, flags);
  } catch {
    throw new ConfigError(key, `${key}: "${pattern}" is not a valid regular expression`);
  }
}
