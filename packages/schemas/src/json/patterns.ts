/**
 * Adapts the patterns of a JSON Schema to the validator, which compiles them with the `u` flag. That flag rejects
 * spellings that Java and other validators accept, such as `[\w-.]` and `\_`.
 */
import type { Schema } from '@cfworker/json-schema';

const classEscape = String.raw`\\[dDhsSwW]|\\[pP]\{[^}]*\}`;
/** Matches a class, a quantifier in braces, an escape, or a bracket that is none of them. */
const tokens = /\[(?:\\.|[^\\\]])*\]|\{\d+(?:,\d*)?\}|\\[pPu]\{[^}]*\}|\\.|[\]{}]/gsu;
/** Matches an escape, or a hyphen that cannot form a range because it is next to a class such as `\w`. */
const classTokens = new RegExp(String.raw`(${classEscape})(-?)|-(?=${classEscape})|\\.`, 'gsu');
const javaEscapes: Readonly<Record<string, string>> = {
  '\\A': '^',
  '\\z': '$',
  '\\Z': '$',
  '\\R': String.raw`(?:\r\n|[\n-\r\x85\u2028\u2029])`,
};
/** Matches text between `\Q` and `\E`, or another escape. */
const quotations = /\\Q(.*?)(?:\\E|$)|\\./gsu;
/** The members of the classes that only Java has. */
const javaClasses: Readonly<Record<string, string>> = {
  '\\h': String.raw`\t\u180e\p{Zs}`,
  '\\p{Alnum}': 'a-zA-Z0-9',
  '\\p{Blank}': String.raw` \t`,
  '\\p{Cntrl}': String.raw`\x00-\x1f\x7f`,
  '\\p{Digit}': '0-9',
  '\\p{Graph}': '!-~',
  '\\p{Print}': ' -~',
  '\\p{Punct}': String.raw`!-\/:-@\[-\x60\{-~`,
  '\\p{Space}': String.raw` \t-\r`,
  '\\p{XDigit}': '0-9a-fA-F',
};

/** Changes the `pattern` and `patternProperties` of one schema, without those of its subschemas. */
export function adaptPatterns(schema: Schema): void {
  const { pattern, patternProperties } = schema;
  if (typeof pattern === 'string') schema.pattern = unicodePattern(pattern);
  if (patternProperties === undefined) return;
  const entries = Object.entries(patternProperties).map(
    ([key, subschema]) => [unicodePattern(key), subschema] as const,
  );
  schema.patternProperties = Object.fromEntries(entries);
}

/** Returns a pattern that is valid with the `u` flag. Other syntax is left for the validator to report. */
function unicodePattern(pattern: string): string {
  if (isValid(pattern)) return pattern;
  const unquoted = pattern.replaceAll(quotations, (token, text?: string) => text?.replaceAll(/\W/gu, '\\$&') ?? token);
  // JavaScript has flags only for a group.
  return unquoted.replaceAll(tokens, adaptToken).replace(/^(\^?)\(\?([ims]+)\)(.*)$/s, '(?$2:$1$3)');
}

function isValid(pattern: string): boolean {
  try {
    void new RegExp(pattern, 'u');
    return true;
  } catch {
    return false;
  }
}

function adaptToken(token: string): string {
  if (token.length === 1) return `\\${token}`;
  if (!token.startsWith('[')) {
    const members = javaClasses[token];
    return members === undefined ? (javaEscapes[token] ?? adaptEscape(adaptProperty(token))) : `[${members}]`;
  }
  return token.replaceAll(classTokens, (part, name: string | undefined, hyphen: string | undefined) => {
    if (name !== undefined) return (javaClasses[name] ?? adaptProperty(name)) + (hyphen === '' ? '' : '\\-');
    return part === '-' ? '\\-' : adaptEscape(part);
  });
}

/** Java writes a category, a binary property or a script with the prefix `Is`, as in `\p{IsLatin}`. */
function adaptProperty(token: string): string {
  const [, escape, name] = /^(\\[pP])\{Is(\w+)\}$/.exec(token) ?? [];
  if (name === undefined) return token;
  return [`${escape}{${name}}`, `${escape}{Script=${name}}`].find(isValid) ?? token;
}

/** A backslash before anything but a letter or digit only quotes that character. */
function adaptEscape(token: string): string {
  return /^\\[^a-zA-Z\d]$/u.test(token) ? `\\u{${token.codePointAt(1)?.toString(16)}}` : token;
}
