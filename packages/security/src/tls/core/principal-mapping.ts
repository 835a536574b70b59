/**
 * ssl.principal.mapping.rules: how the name in a certificate becomes the name of a user (KIP-371). The first rule that
 * matches the whole name counts.
 *
 *   RULE:^CN=(.*?),OU=Billing.*$/$1/L, DEFAULT      CN=Alice,OU=Billing,O=Acme  ─▶  alice
 */
import { ConfigError } from '@tidelog/config';

const key = 'ssl.principal.mapping.rules';
/** DEFAULT, or the three parts of a rule, each ending with a slash that has no backslash before it. */
const rule = /^\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:[,\n]|$)/;

/** Undefined for a name that no rule matches: it has no user. Throws a ConfigError. */
export type PrincipalMapping = (distinguishedName: string) => string | undefined;

export function principalMapping(rules: string): PrincipalMapping {
  const mappings: PrincipalMapping[] = [];
  for (let rest = rules; rest.trim() !== '';) {
    const match = rule.exec(rest);
    if (match === null) {
      throw new ConfigError(key, `${key}: "${rest.trim()}" begins with neither DEFAULT nor RULE:pattern/replacement/`);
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
  // JavaScript would take these for the letters themselves.
  const foreign = pattern.match(/\\./g)?.find((escape) => /[AEGHNPQRVXZaehpz]/.test(escape));
  if (foreign !== undefined) throw new ConfigError(key, `${key}: "${pattern}" has ${foreign}, which only Java knows`);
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
    throw new ConfigError(key, `${key}: "${pattern}" is not a regular expression`);
  }
}
