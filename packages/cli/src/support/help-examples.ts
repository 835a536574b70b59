/** Formats the examples below a command's help. Each line is a command without the leading `tidelog`. */
export function examples(...lines: string[]): string {
  return `\nExample${lines.length === 1 ? '' : 's'}:\n${lines.map((line) => `  tidelog ${line}`).join('\n')}`;
}
