/**
 * Finds fields in JSON text without parsing it into objects. One pass takes linear time and constant memory, and
 * integers keep all their digits. The text is not validated: malformed or truncated JSON has fewer fields.
 */

export const everyElement = null;

/** A field name, an array index, or every element of an array. */
export type PathStep = string | number | typeof everyElement;

/** The maximum number of fields and elements that one lookup visits. Nested values that it skips do not count. */
const maxEntries = 20_000;

/**
 * Returns true if `test` accepts any value at the path, and undefined if the lookup reached its limit first. `test`
 * receives the content of a string, or the JSON text of any other value.
 */
export function someValueAt(
  json: string,
  path: readonly PathStep[],
  test: (value: string) => boolean,
): boolean | undefined {
  let isFound = false;
  let entries = 0;
  /** Visits the value that starts at `start`, and returns the position after it. */
  const visit = (start: number, depth: number): number => {
    const step = path[depth];
    if (step === undefined) {
      const end = endOfValue(json, start);
      isFound = end > start && test(contentOf(json.slice(start, end)));
      return end;
    }
    const isObject = typeof step === 'string';
    if (json[start] !== (isObject ? '{' : '[')) return endOfValue(json, start);
    let at = skipSpace(json, start + 1);
    for (let index = 0; at < json.length && json[at] !== '}' && json[at] !== ']'; index++) {
      if (++entries > maxEntries) return json.length;
      let isWanted = step === everyElement || step === index;
      if (isObject) {
        const end = endOfValue(json, at);
        isWanted = contentOf(json.slice(at, end)) === step;
        at = skipSpace(json, skipSpace(json, end) + 1);
      }
      at = skipSpace(json, isWanted ? visit(at, depth + 1) : endOfValue(json, at));
      if (isFound || json[at] !== ',') break;
      at = skipSpace(json, at + 1);
    }
    return isFound ? json.length : at + 1;
  };
  visit(skipSpace(json, 0), 0);
  return entries > maxEntries ? undefined : isFound;
}

/** Returns the content of a JSON string, or any other text unchanged. */
export function contentOf(token: string): string {
  if (!token.startsWith('"')) return token;
  const content = token.slice(1, -1);
  return content.includes('\\') ? unescaped(token) : content;
}

const maxCheckedLength = 4096;
const validString = /^"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"$/;

function unescaped(token: string): string {
  // Check short strings first. A record can contain thousands of invalid ones, and each exception is expensive.
  if (token.length < maxCheckedLength && !validString.test(token)) return token;
  try {
    return JSON.parse(token) as string;
  } catch {
    return token;
  }
}

const space = 0x20;
const quote = 0x22;
const comma = 0x2c;
const backslash = 0x5c;
const openBracket = 0x5b;
const closeBracket = 0x5d;
const openBrace = 0x7b;
const closeBrace = 0x7d;

function skipSpace(json: string, start: number): number {
  let at = start;
  while (at < json.length && json.charCodeAt(at) <= space) at++;
  return at;
}

function endOfValue(json: string, start: number): number {
  let depth = 0;
  for (let at = start; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === quote) {
      for (at++; at < json.length && json.charCodeAt(at) !== quote; at++) if (json.charCodeAt(at) === backslash) at++;
      if (depth === 0) return at + 1;
    } else if (code === openBrace || code === openBracket) {
      depth++;
    } else if (code === closeBrace || code === closeBracket) {
      if (depth === 0) return at;
      if (--depth === 0) return at + 1;
    } else if (depth === 0 && (code === comma || code <= space)) {
      return at;
    }
  }
  return json.length;
}
