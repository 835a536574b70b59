/** Helpers for untrusted JSON, which the registry also uses. */

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !rawJson.isRawJSON(value);
}

/** The functions for numbers that keep their source text. TypeScript does not declare them. */
export const rawJson = JSON as unknown as {
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): value is { readonly rawJSON: string };
};

/** Like `JSON.parse`, but each number keeps its source text, so that no digit is lost. */
export function parseRawJson(text: string): unknown {
  return JSON.parse(text, (_key, value: unknown, context?: { source: string }) => {
    return typeof value === 'number' && context !== undefined ? rawJson.rawJSON(context.source) : value;
  });
}

const [quote, backslash, comma, openArray, closeArray, openObject, closeObject] = Buffer.from('"\\,[]{}');

/** Returns the nesting depth and the approximate number of values, which determine the cost of `JSON.parse`. */
export function measureJson(text: string): { depth: number; values: number } {
  let depth = 0;
  let level = 0;
  let values = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code === quote) isInString = !isInString;
    else if (isInString) index += code === backslash ? 1 : 0;
    else if (code === comma) values++;
    else if (code === closeArray || code === closeObject) level--;
    else if (code === openArray || code === openObject) {
      values++;
      depth = Math.max(depth, ++level);
    }
  }
  return { depth, values };
}

/** A replacer for `JSON.stringify` that makes the text independent of the order of properties. */
export function sortProperties(_key: string, value: unknown): unknown {
  return isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
}

/** Returns a value as JSON text that is short enough for an error message. */
export function excerpt(value: unknown): string {
  const text = (JSON.stringify(value) as string | undefined) ?? 'nothing';
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}
