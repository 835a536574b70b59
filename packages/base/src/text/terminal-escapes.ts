/**
 * Escapes characters that can control a terminal or disguise text, including those that JSON leaves unescaped: C1
 * controls, line separators and bidirectional marks. Clients can inject them through client IDs and resource names.
 * The escapes have JSON's syntax, so an escaped line of JSON parses to the same value.
 */
export function escapeForTerminals(line: string): string {
  // eslint-disable-next-line no-control-regex
  return line.replaceAll(/[\u0000-\u001f\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

/** Like `escapeForTerminals`, but keeps tabs. */
export function escapeLine(line: string): string {
  return line.replaceAll(/[^\t]+/g, escapeForTerminals);
}

/** An error that the CLI prints on several lines. In any other error, a newline counts as data and is escaped. */
export class MultilineError extends Error {
  readonly lines: readonly string[];

  constructor(lines: readonly string[], options?: ErrorOptions) {
    super(lines.join('\n'), options);
    this.lines = lines;
  }
}
