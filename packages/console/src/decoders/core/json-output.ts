/** Prints a decoded payload as JSON text of limited size and depth. */

const maxCharacters = 2 * 1024 * 1024;
const maxDepth = 100;
/** ProtoJSON rejects a larger number, even one that rounds to this float. */
const maxFloat = 3.4028234663852886e38;

/** The limit grows with the size of the payload, so that many small records cannot expand to gigabytes. */
export function maxCharactersFor(payload: Buffer): number {
  return Math.min(maxCharacters, 32 * 1024 + 32 * payload.length);
}

/** A number that is printed with exactly these digits. */
export class NumberText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Returns a function that passes text through, and throws once it has passed more than `limit` characters. */
export function characterCounter(limit: number): (json: string) => string {
  let used = 0;
  return (json) => {
    used += json.length + 1;
    if (used > limit) throw new Error(`the decoded record exceeds ${limit} characters`);
    return json;
  };
}

export function printJson(root: unknown, limit: number): string {
  const counted = characterCounter(limit);
  function print(value: unknown, depth: number): string {
    if (value instanceof NumberText) return counted(value.text);
    if (typeof value === 'bigint') return counted(String(value));
    if (Object.is(value, -0)) return counted('-0');
    // JSON has no NaN or infinity, so those become strings.
    if (typeof value === 'number' && !Number.isFinite(value)) return counted(`"${value}"`);
    if (typeof value !== 'object' || value === null) return counted(JSON.stringify(value));
    if (depth >= maxDepth) throw new Error(`the record is nested more than ${maxDepth} levels deep`);
    counted('[]');
    if (Array.isArray(value)) return `[${value.map((item) => print(item, depth + 1)).join()}]`;
    const members = Object.entries(value).map(([key, item]) => `${print(key, depth)}:${print(item, depth + 1)}`);
    return `{${members.join()}}`;
  }
  return print(root, 0);
}

/** Omits the digits that only result from widening a 32-bit float, so that 0.1 stays 0.1. */
export function shortFloat(value: number): number {
  const short = [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits)));
  return short.find((one) => Object.is(Math.fround(one), value) && Math.abs(one) <= maxFloat) ?? value;
}
