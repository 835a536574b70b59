/**
 * Adapts the patterns of a JSON Schema to the validator, which compiles them with the `u` flag. That flag rejects
 * spellings that Java and other validators accept, such as `[\w-.]` and `\_`.
 */
import type { Schema } from '@cfworker/json-schema';

const classEscape = String.raw`\\[dDsSwW]|\\[pP]\{[^}]*\}`;
/** Matches a class, a quantifier in braces, an escape, or a bracket that is none of them. */
const tokens = /\[(?:\\.|[^\\\]])*\]|\{\d+(?:,\d*)?\}|\\[pPu]\{[^}]*\}|\\.|[\]{}]/gsu;
/** Matches an escape, or a hyphen that cannot form a range because it is next to a class such as `\w`. */
const classTokens = new RegExp(String.raw`(${classEscape})(-?)|-(?=${classEscape})|\\.`, 'gsu');
const javaAnchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' };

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
  try {
    void new RegExp(pattern, 'u');
    return pattern;
  } catch {
    // JavaScript has flags only for a group.
    return pattern.replaceAll(tokens, adaptToken).replace(/^\(\?([ims]+)\)(.*)$/s, '(?$1:$2)');
  }
}

function adaptToken(token: string): string {
  if (token.length === 1) return `\\${token}`;
  if (!token.startsWith('[')) return javaAnchors[token] ?? adaptEscape(token);
  return token.replaceAll(classTokens, (part, name: string | undefined, hyphen: string | undefined) => {
    if (name !== undefined) return hyphen === '' ? name : `${name}\\-`;
    return part === '-' ? '\\-' : adaptEscape(part);
  });
}

/** A backslash before anything but a letter or digit only quotes that character. */
function adaptEscape(token: string): string {
  return /^\\[^a-zA-Z\d]$/u.test(token) ? `\\u{${token.codePointAt(1)?.toString(16)}}` : token;
}
