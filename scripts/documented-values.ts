/**
 * Compares the defaults and limits in a Markdown page with the code. A page can state a value in three ways:
 *
 *    | Setting        | Default |      a table with a setting in its first column
 *    | `retention.ms` | 7 days  |
 *
 *    `retention.ms` (default 7 days)             a default in a sentence
 *    1,024<!-- name-limits.ts maxIdBytes -->     a fixed limit, with the file and the name of its constant
 *
 * A value is a literal in a code span, "none", "unlimited", or a number with an optional unit of time or size.
 */
import { readFileSync } from 'node:fs';
import { configDefinitions } from '@tidelog/config';
import { glob } from './portable.ts';

const durations: Record<string, number> = { ms: 1, second: 1000, minute: 60_000, hour: 3_600_000, day: 86_400_000 };
const sizes: Record<string, number> = { byte: 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };
const unlimited = new Set(['-1', '2147483647', '9223372036854775807']);

interface Claim {
  readonly name: string;
  readonly documented: string;
  /** The value in the code, which is empty for an unset default. Undefined if the code does not define it. */
  readonly actual: string | undefined;
}

/** Returns a message for each value that differs from the code, or whose setting or constant does not exist. */
export function wrongValuesIn(markdown: string): string[] {
  const prose = markdown.replaceAll(/\s+/g, ' ');
  return [...tableDefaults(markdown), ...proseDefaults(prose), ...fixedLimits(prose)]
    .filter((claim) => !isCorrect(claim))
    .map(({ name, documented, actual = 'no such value' }) => {
      return `${name}: the page has ${documented}, but the code has ${actual || 'none'}`;
    });
}

function tableDefaults(markdown: string): Claim[] {
  return (markdown.match(/(?:^ *\|.*\n?)+/gm) ?? []).flatMap((table) => {
    const [header = [], ...rows] = table.split('\n').map((row) => row.split(/ *(?<!\\)\| */).slice(1));
    const column = header.indexOf('Default');
    if (column === -1) return [];
    return rows.flatMap((cells) => {
      const names = cells[0]?.match(/(?<=`)[a-z]+(?:\.[a-z\d]+)+(?=`)/g) ?? [];
      return names.map((name) => ({ name, documented: cells[column] ?? '', actual: defaultOf(name) }));
    });
  });
}

function proseDefaults(prose: string): Claim[] {
  const matches = prose.matchAll(/`([a-z]+(?:\.[a-z\d]+)+)`(?:\]\([^)]*\))? \(default:? ([^)]+)\)/g);
  return Array.from(matches, ([, name = '', documented = '']) => ({ name, documented, actual: defaultOf(name) }));
}

function fixedLimits(prose: string): Claim[] {
  const matches = prose.matchAll(/(\d[\d,.]*(?: [a-z]+)?)? ?<!-- (\S+\.ts) (\w+) -->/gi);
  return Array.from(matches, ([, documented = 'no number', file = '', name = '']) => {
    return { name, documented, actual: constantOf(file, name) };
  });
}

function defaultOf(name: string): string | undefined {
  const { broker, topic, group } = configDefinitions;
  const value = (broker.get(name) ?? topic.get(name) ?? group.get(name))?.default;
  return value === null ? '' : value;
}

/** Evaluates a constant that is a product of numbers and powers, such as `4 * 2 ** 30` or `16 * mebibyte`. */
function constantOf(file: string, name: string): string | undefined {
  const sources = glob([`packages/*/src/**/${file}`]).map((path) => readFileSync(path, 'utf8'));
  const source = sources.join('\n').replaceAll(/\bmebibyte\b/g, '2 ** 20');
  const expression = new RegExp(`const ${name}(?:: \\w+)? = ([\\d_.* ]+);`).exec(source)?.[1];
  const powers = expression?.split(' * ').map((factor) => factor.replaceAll('_', '').split(' ** ').map(Number));
  return powers?.reduce((product, [base = NaN, exponent = 1]) => product * base ** exponent, 1).toString();
}

function isCorrect({ name, documented, actual }: Claim): boolean {
  if (actual === undefined) return false;
  if (actual === '') return documented === 'none';
  if (documented === 'unlimited') return unlimited.has(actual);
  return documented === `\`${actual}\`` || amountOf(documented, name) === Number(actual);
}

/** Converts a text such as "7 days" to the unit of a setting or constant. Returns NaN if the units do not fit. */
function amountOf(text: string, name: string): number {
  const [, number, unit] = /^(-?[\d.]+)(?: (ms|\w+?)s?)?$/.exec(text.replaceAll(',', '')) ?? [];
  if (unit === undefined) return Number(number);
  const timeUnit = /(?:\.|(?=[A-Z]))([Mm]s$|(?:second|minute|hour)(?=s$))/.exec(name)?.[1]?.toLowerCase();
  if (timeUnit === undefined) return Number(number) * (sizes[unit] ?? NaN);
  return (Number(number) * (durations[unit] ?? NaN)) / (durations[timeUnit] ?? NaN);
}
