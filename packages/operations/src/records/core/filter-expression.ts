/**
 * Parses and evaluates record filters such as `value.total > 100 and header.source = web`. A filter is data: it has no
 * functions, loops or regular expressions, so evaluating it takes time linear in the size of the record.
 *
 *    filter      condition, joined by `and` and `or`; `and` has the higher precedence
 *    condition   field (= | != | < | <= | > | >= | contains) literal, or field (exists | missing)
 *    field       key or value, followed by .name, ["name"], [0] or [*]; or header.name
 *    literal     "a JSON string", a number, or a word
 */
import { contentOf, everyElement, someValueAt, type PathStep } from './json-path.ts';

export interface Condition {
  readonly source: 'key' | 'value' | 'header';
  /** The path in the JSON payload. For a header, the only step is its name. */
  readonly path: readonly PathStep[];
  readonly test: (value: string) => boolean;
  /** True if the condition holds when no value passes the test. */
  readonly isNegated: boolean;
}

/** A record matches if it meets all conditions of any alternative. */
export type Filter = readonly (readonly Condition[])[];

/** The text of a record's parts. A null key or value is undefined. */
export interface RecordText {
  readonly key: () => string | undefined;
  readonly value: () => string | undefined;
  readonly headers: (name: string) => readonly string[];
}

export class FilterSyntaxError extends Error {
  override readonly name = 'FilterSyntaxError';
}

const maxConditions = 8;
const maxNumberLength = 64;
/** How much of the text after a syntax error its message quotes. */
const excerptLength = 20;
const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
const stepPattern = new RegExp(String.raw`\.[^\s.[\]=!<>"]+|\[(?:\d+|\*|${quoted})\]`, 'y');
const literalPattern = new RegExp(String.raw`${quoted}|[^\s"'=<>][^\s"]*`, 'y');

/** @throws {FilterSyntaxError} with the position of the syntax error. */
export function parseFilter(text: string): Filter {
  const input = new Input(text);
  const filter: Condition[][] = [[]];
  for (let count = 1; ; count++) {
    if (count > maxConditions) input.fail(`at most ${maxConditions} conditions`);
    filter.at(-1)?.push(parseCondition(input));
    const joint = input.expect(/(?:and|or)\b|$/iy, '"and", "or" or the end. Use double quotes around spaces');
    if (joint === '') return filter;
    if (joint.toLowerCase() === 'or') filter.push([]);
  }
}

/** Returns whether the record meets the condition, or undefined if its JSON has too many entries to decide. */
export function evaluate({ source, path, test, isNegated }: Condition, record: RecordText): boolean | undefined {
  if (source === 'header') return record.headers(String(path[0])).some(test) !== isNegated;
  const text = record[source]();
  if (text === undefined) return isNegated;
  const isFound = path.length === 0 ? test(text) || test(contentOf(text)) : someValueAt(text, path, test);
  return isFound === undefined ? undefined : isFound !== isNegated;
}

function parseCondition(input: Input): Condition {
  const field = input.expect(/(?:key|value|header)\b/y, 'a field such as key, value.customer.id or header.source');
  const source = field as Condition['source'];
  const steps: PathStep[] = [];
  for (let step = input.take(stepPattern); step !== undefined; step = input.take(stepPattern)) steps.push(stepOf(step));
  if (source === 'header' && steps.length === 0) input.fail('a header name, as in header.source');
  // Header names often contain dots.
  const path = source === 'header' ? [steps.join('.')] : steps;
  const operator = input
    .expect(/==?|!=|<=?|>=?|(?:contains|exists|missing)\b/iy, 'one of =, !=, <, <=, >, >=, contains, exists, missing')
    .toLowerCase();
  if (operator === 'exists' || operator === 'missing') {
    return { source, path, test: () => true, isNegated: operator === 'missing' };
  }
  const literal = input.expect(literalPattern, 'a number, a word or text in double quotes');
  return { source, path, test: testOf(operator === '!=' ? '=' : operator, literal), isNegated: operator === '!=' };
}

function stepOf(text: string): PathStep {
  if (text.startsWith('.')) return text.slice(1);
  const inner = text.slice(1, -1);
  if (inner === '*') return everyElement;
  return inner.startsWith('"') ? contentOf(inner) : Number(inner);
}

function testOf(operator: string, literal: string): Condition['test'] {
  const wanted = contentOf(literal);
  if (operator === 'contains') {
    const lower = wanted.toLowerCase();
    return (value) => value.toLowerCase().includes(lower);
  }
  const number = numberOf(literal);
  const expected = number ?? wanted;
  return (value) => {
    const actual = number === undefined ? value : numberOf(value);
    if (actual === undefined) return false;
    return operator.includes(relationOf(actual, expected));
  };
}

function relationOf<T>(actual: T, expected: T): '<' | '=' | '>' {
  if (actual < expected) return '<';
  return actual > expected ? '>' : '=';
}

/** Parses a number. A long integer becomes a bigint, because IDs often exceed the precision of a double. */
function numberOf(text: string): number | bigint | undefined {
  if (text.length > maxNumberLength || !/^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text)) return undefined;
  return /^-?\d{16,}$/.test(text) ? BigInt(text) : Number(text);
}

class Input {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Consumes and returns the match of a sticky pattern at the current position. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  expect(pattern: RegExp, expected: string): string {
    this.take(/\s*/y);
    return this.take(pattern) ?? this.fail(expected);
  }

  fail(expected: string): never {
    const rest = this.#text.slice(this.#at, this.#at + excerptLength).trim();
    const place = rest === '' ? 'at the end' : `at "${rest}"`;
    throw new FilterSyntaxError(`Invalid filter ${place}: expected ${expected}`);
  }
}
