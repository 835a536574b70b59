import { InvalidSchemaError, maxSchemaDepth } from '../format.ts';

export type Json = null | boolean | string | JsonNumber | Json[] | JsonObject;
export type JsonObject = { readonly [name: string]: Json };

/** The most digits on each side of the decimal point. This covers every double. */
const maxDigits = 400;
/** The `units` of the number 1. It has a spare digit, so `x > a` is the same as `x >= a + 1n` for all bounds. */
export const unitsOfOne = 10n ** BigInt(maxDigits + 1);
/** A level of a schema takes up to two levels of JSON. The rest is for values such as `default`. */
const maxJsonDepth = 3 * maxSchemaDepth;

/** A number that is never rounded. */
export class JsonNumber {
  readonly source: string;
  /** The signed digits, without leading or trailing zeros. */
  readonly #digits: string;
  readonly #exponent: number;
  #units: bigint | undefined;

  constructor(source: string) {
    const [, sign = '', whole = '', fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(source)!;
    const padded = (whole + fraction).replace(/^0+/, '');
    const digits = /^\d*[1-9]/.exec(padded)?.[0] ?? '';
    this.source = source;
    this.#digits = digits === '' ? '0' : sign + digits;
    this.#exponent = digits === '' ? 0 : Number(power) - fraction.length + padded.length - digits.length;
    if (this.#exponent >= -maxDigits && this.#exponent + digits.length <= maxDigits) return;
    throw new InvalidSchemaError(`the number ${source.slice(0, 40)} has more than ${maxDigits} digits`);
  }

  get isInteger(): boolean {
    return this.#exponent >= 0;
  }

  /** The value in fixed-point form: the number times `unitsOfOne`. */
  get units(): bigint {
    return (this.#units ??= BigInt(this.#digits) * 10n ** BigInt(this.#exponent + maxDigits + 1));
  }

  /** One spelling for all equal numbers. */
  get normalized(): string {
    if (this.isInteger && this.#exponent <= 20) return this.#digits + '0'.repeat(this.#exponent);
    const scientific = `${this.#digits}e${this.#exponent}`;
    return this.#digits.length <= 15 && Math.abs(this.#exponent) <= 20 ? String(Number(scientific)) : scientific;
  }
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof JsonNumber);
}

/** @throws InvalidSchemaError if the text is not JSON or is nested too deeply. */
export function parseJson(text: string, label: string): Json {
  for (let index = 0, depth = 0, isInString = false; index < text.length; index++) {
    const character = text[index];
    if (character === '\\') index++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === ']' || character === '}') depth--;
    else if ((character === '[' || character === '{') && ++depth > maxJsonDepth) {
      throw new InvalidSchemaError(`${label} is nested more than ${maxSchemaDepth} levels deep`);
    }
  }
  try {
    return JSON.parse(text, (_name, value: unknown, context?: { source: string }) =>
      typeof value === 'number' ? new JsonNumber(context!.source) : value,
    ) as Json;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new InvalidSchemaError(`${label} is not valid JSON: ${error.message}`);
  }
}

/** Prints without whitespace, and keeps the order of members and the spelling of numbers. */
export function canonicalText(value: Json): string {
  if (value instanceof JsonNumber) return value.source;
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(',')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const members = Object.keys(value).map((name) => `${JSON.stringify(name)}:${canonicalText(value[name]!)}`);
  return `{${members.join(',')}}`;
}

/** Prints equal values as equal text. The arrays in `unordered` are sorted. */
export function normalizedText(value: Json, unordered?: ReadonlySet<Json>): string {
  if (value instanceof JsonNumber) return value.normalized;
  if (Array.isArray(value)) {
    const items = value.map((item) => normalizedText(item, unordered));
    return `[${(unordered?.has(value) ? items.sort() : items).join(',')}]`;
  }
  if (!isObject(value)) return JSON.stringify(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${normalizedText(value[name]!, unordered)}`).join(',')}}`;
}
