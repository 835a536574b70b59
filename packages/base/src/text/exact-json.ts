/** JSON that keeps every value: large integers stay exact, and a value that JSON cannot represent is rejected. */
import { inspect, types } from 'node:util';
import { isStackOverflow } from '../errors.ts';

/** Source text access, which TypeScript's library does not declare yet. */
const json = JSON as unknown as {
  parse(text: string, reviver: (key: string, value: unknown, context: { source: string }) => unknown): unknown;
  rawJSON(text: string): unknown;
};

/** A shorter integer is always safe. */
const unsafeDigitsMin = 16;
/** Jackson has the same limit. It bounds the time that a conversion takes. */
const digitsMax = 1000;
const exactInteger = new RegExp(`^-?\\d{1,${digitsMax}}$`);
/** Deeper values take the slow path, which also detects cycles. */
const ordinaryDepthMax = 64;

/** Like `JSON.parse`, but returns a `bigint` for an integer that a `number` cannot safely hold. */
export function parseExactJson(text: string): unknown {
  if (!mayHaveUnsafeInteger(text)) return JSON.parse(text);
  return json.parse(text, (_, value, { source }) => {
    const isUnsafe = typeof value === 'number' && !Number.isSafeInteger(value) && exactInteger.test(source);
    return isUnsafe ? BigInt(source) : value;
  });
}

/** JavaScript spells a number as written, unless it is long, tiny or -0, or has an exponent or a trailing zero. */
const unusualStart = String.raw`-0(?!\.)|-?(?:[\d.]{16}|0\.0{6}|[\d.]+[eE]|\d+\.\d*0(?!\d))`;
/** Matches every such number of a JSON text, and some parts of strings. */
const numbers = new RegExp(
  String.raw`(?:^|[:,[])\s*(?=${unusualStart})(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?=\s*(?:[,\]}]|$))`,
  'g',
);

/**
 * Like `JSON.parse`, but a number becomes raw JSON if it is beyond the safe integers, or if `JSON.stringify` would
 * spell it differently, as with `1.50`.
 */
export function parseJsonAsWritten(text: string): unknown {
  numbers.lastIndex = 0;
  let match = numbers.exec(text);
  while (match !== null && isPlainNumber(match[1] as string)) match = numbers.exec(text);
  // A reviver is several times slower.
  if (match === null) return JSON.parse(text);
  return json.parse(text, (_, value, { source }) =>
    typeof value === 'number' && !isPlainNumber(source) ? json.rawJSON(source) : value,
  );
}

function isPlainNumber(source: string): boolean {
  const number = Number(source);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === source;
}

/** Returns false if `JSON.parse` rounds no integer of the text. In most texts, it reads only every 16th character. */
export function mayHaveUnsafeInteger(text: string): boolean {
  for (let end = unsafeDigitsMin - 1; end < text.length; end += unsafeDigitsMin) {
    if (!isDigit(text.charCodeAt(end))) continue;
    let start = end;
    while (start > 0 && isDigit(text.charCodeAt(start - 1))) start--;
    while (end < text.length && isDigit(text.charCodeAt(end))) end++;
    if (end - start < unsafeDigitsMin || text[start - 1] === '.' || text[start - 1] === '"') continue;
    if (!Number.isSafeInteger(Number(text.slice(start, end)))) return true;
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/** A replacer for `JSON.stringify` that displays a result of `parseExactJson`. It rejects nothing. */
export function bigintAsInteger(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? json.rawJSON(String(value)) : value;
}

export interface ExactJsonOptions {
  /** Writes a `number` beyond the safe integers with an exponent, so that it is not read as a `bigint`. */
  readonly marksLargeNumbers?: boolean;
  /** Uses `BigInt.prototype.toJSON` if the application has defined it. */
  readonly usesBigintToJson?: boolean;
}

/**
 * Like `JSON.stringify`, but writes a `bigint` as an integer.
 *
 * @throws {TypeError} With its path, for a value that `JSON.stringify` would omit, or write as null or empty. Only a
 * property that is undefined is omitted.
 */
export function stringifyExactJson(root: unknown, options: ExactJsonOptions = {}): string {
  if (root === undefined) throw unrepresentable('', root);
  if (isOrdinary(root, 0)) return JSON.stringify(root);
  try {
    return stringifyUnusual(root, options);
  } catch (cause) {
    if (!isStackOverflow(cause)) throw cause;
    throw new TypeError('Invalid value: it is nested too deeply', { cause });
  }
}

function stringifyUnusual(root: unknown, options: ExactJsonOptions): string {
  const paths = new Map<unknown, string>();
  return JSON.stringify(root, function (this: Record<string, unknown>, key, converted: unknown) {
    // The holder has the value from before `toJSON`.
    const original = this[key];
    const value = typeof original === 'bigint' && options.usesBigintToJson !== true ? original : converted;
    if (typeof value === 'string') return value;
    const parent = paths.get(this);
    const path = parent ? `${parent}.${key}` : key;
    const isMissing = value === undefined && (parent === undefined || Array.isArray(this));
    if (isMissing || (value === null && types.isDate(original)) || !isRepresentable(value))
      throw unrepresentable(path, original);
    if (typeof value === 'object') paths.set(value, path);
    if (typeof value === 'bigint') return json.rawJSON(String(value));
    if (Object.is(value, -0)) return json.rawJSON('-0');
    const isLarge = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
    return isLarge && options.marksLargeNumbers === true ? json.rawJSON(value.toExponential()) : value;
  });
}

/** Returns true if `JSON.stringify` needs no replacer, with which it is several times slower. */
function isOrdinary(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (typeof value === 'object')
    return value === null || (depth < ordinaryDepthMax && hasOrdinaryContents(value, depth));
  return typeof value === 'string' || typeof value === 'boolean';
}

function hasOrdinaryContents(value: object, depth: number): boolean {
  const { constructor } = value;
  if (constructor !== Object && constructor !== Array) {
    if (constructor === Date) return value instanceof Date && !Number.isNaN(value.getTime());
    if ('toJSON' in value || !hasOwnContents(value)) return false;
  }
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) if (!isOrdinary(value[index], depth + 1)) return false;
    return true;
  }
  for (const key in value) {
    const property = (value as Record<string, unknown>)[key];
    if (typeof property !== 'string' && property !== undefined && !isOrdinary(property, depth + 1)) return false;
  }
  return true;
}

function isRepresentable(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value === 'bigint') return exactInteger.test(String(value));
  if (typeof value === 'object') return value === null || hasOwnContents(value);
  return typeof value !== 'function' && typeof value !== 'symbol';
}

/** An instance with getters but no properties keeps its contents in private fields, and would be written as `{}`. */
function hasOwnContents(value: object): boolean {
  if (isOpaque(value)) return false;
  if (Array.isArray(value) || Object.keys(value).length > 0) return true;
  // The last prototype is Object.prototype, whose only getter is `__proto__`.
  for (let type = Object.getPrototypeOf(value); type && Object.getPrototypeOf(type); type = Object.getPrototypeOf(type))
    if (Object.values(Object.getOwnPropertyDescriptors(type)).some((one) => one.get !== undefined)) return false;
  return true;
}

function unrepresentable(path: string, value: unknown): TypeError {
  const shown = types.isNativeError(value) ? `[${value.name}]` : inspect(value, { depth: -1 }).slice(0, 100);
  return new TypeError(`Invalid ${path || 'value'}: JSON cannot represent ${shown}`);
}

/**
 * Returns true if an object's properties are not its contents, as for a Map, a Buffer, an Error or a Promise. Writing
 * its properties would lose the contents.
 */
export function isOpaque(value: object): boolean {
  if (Array.isArray(value)) return false;
  return Symbol.iterator in value || Object.prototype.toString.call(value) !== '[object Object]';
}
