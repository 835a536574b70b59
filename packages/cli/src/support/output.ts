/** Output helpers for commands: tables for people and JSON for scripts. */
import { bigintAsInteger, escapeForTerminals } from '@tidelog/base';
import stringWidth from 'fast-string-width';
import { wrapAnsi } from 'fast-wrap-ansi';
import { printLines } from './escaped-console.ts';

export interface Column<Row> {
  readonly title: string;
  readonly value: (row: Row) => string | number;
  readonly right?: boolean;
}

export function printTable<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): void {
  printLines(tableText(rows, columns, process.stdout.isTTY ? process.stdout.columns : undefined).split('\n'));
}

/** Renders a table. If it exceeds `width`, wraps the last column, unless that would make the column too narrow. */
export function tableText<Row>(rows: readonly Row[], columns: readonly Column<Row>[], width = Infinity): string {
  const titles = columns.map(({ title }) => title);
  const cells = [titles, ...rows.map((row) => columns.map(({ value }) => escapeForTerminals(String(value(row)))))];
  const widths = columns.map((_, at) => cells.reduce((max, row) => Math.max(max, stringWidth(row[at] ?? '')), 0));
  const available = width - widths.slice(0, -1).reduce((sum, one) => sum + one + gap.length, 2 * margin.length);
  const wraps = available >= minWrapWidth && available < (widths.at(-1) ?? 0);
  if (wraps) widths[widths.length - 1] = available;
  const pad = (text: string, at: number): string => {
    const padding = ' '.repeat((widths[at] ?? 0) - stringWidth(text));
    return columns[at]?.right === true ? padding + text : text + padding;
  };
  const lines = wraps ? cells.flatMap((row) => wrapLast(row, available)) : cells;
  return lines.map((line) => margin + line.map(pad).join(gap) + margin).join('\n');
}

const margin = ' ';
const gap = '    ';
const minWrapWidth = 22;

/** Returns the lines of a row. Only the first one has the other cells. */
function wrapLast(row: readonly string[], width: number): string[][] {
  const others = row.slice(0, -1);
  const parts = wrapAnsi(row.at(-1) ?? '', width, { hard: true }).split('\n');
  return parts.map((part, index) => [...others.map((cell) => (index === 0 ? cell : '')), part]);
}

export function printJson(value: unknown): void {
  printLines(JSON.stringify(value, bigintAsInteger, 2).split('\n'));
}

/** Prints one name per line. If there are none, prints `none` on a terminal. */
export function printNames(names: readonly string[], none: string): void {
  for (const name of names) console.log(escapeForTerminals(name));
  if (names.length === 0) printNone(none);
}

/** Prints a placeholder for an empty list, but only on a terminal. */
export function printNone(text: string): void {
  if (process.stdout.isTTY) console.log(text);
}

/** Reports the items of a command that failed on stderr, and makes the command exit with 1 if there are any. */
export function printFailures(errors: readonly Error[]): void {
  for (const { message } of errors) console.error(`tidelog: ${message}`);
  if (errors.length > 0) process.exitCode = 1;
}

/** Prints the confirmation of a command that has no other result. */
export function printDone(text: string | readonly string[], { json }: { readonly json?: boolean }): void {
  const lines = [text].flat();
  if (json === true) printJson({ done: lines.join('\n') });
  else printLines(lines);
}
