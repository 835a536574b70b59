/** Output helpers for commands: tables for people and JSON for scripts. */
import { bigintAsInteger, escapeForTerminals } from '@tidelog/base';
import Table from 'cli-table3';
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
  const all = tableOf(rows, columns);
  const last = columns.at(-1);
  if (last === undefined || widthOf(all) <= width) return all;
  const available = width - widthOf(tableOf(rows, columns.slice(0, -1))) - gap.length;
  return available < minWrapWidth ? all : tableOf(rows, columns, available);
}

const gap = '  ';
const minWrapWidth = 24;

function widthOf(text: string): number {
  return Math.max(...text.split('\n').map((line) => line.length));
}

function tableOf<Row>(rows: readonly Row[], columns: readonly Column<Row>[], lastWidth?: number): string {
  const table = new Table({
    ...(lastWidth !== undefined && { colWidths: [...columns.slice(1).map(() => null), lastWidth], wordWrap: true }),
    head: columns.map(({ title }) => title),
    colAligns: columns.map(({ right }) => (right === true ? 'right' : 'left')),
    style: { head: [], border: [], compact: true },
    chars: borderless,
  });
  for (const row of rows) table.push(columns.map(({ value }) => escapeForTerminals(String(value(row)))));
  return table.toString();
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

const borderless = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: gap,
};
