/**
 * Allows the common options to appear before the command or subcommand, by moving them after it. These are equivalent:
 *
 *    tidelog --bootstrap-server kafka:9092 topics list
 *    tidelog topics list --bootstrap-server kafka:9092
 */

const withValue = new Set(['--bootstrap-server', '--command-config', '--profile', '--schema-registry', '--timeout']);
const withoutValue = new Set(['--json']);

export function reorderCommonOptions(args: readonly string[]): string[] {
  const kept: string[] = [];
  const moved: string[] = [];
  let at = 0;
  for (let words = 0; at < args.length && words < 2;) {
    const argument = args[at] ?? '';
    const [name = ''] = argument.split('=', 1);
    if (withoutValue.has(argument) || (withValue.has(name) && argument !== name)) moved.push(argument);
    else if (withValue.has(argument)) moved.push(argument, ...args.slice(++at, at + 1));
    else if (argument.startsWith('-')) break;
    else {
      kept.push(argument);
      words++;
    }
    at++;
  }
  // Preserve the order, so that the last occurrence of a repeated option wins.
  return [...kept, ...moved, ...args.slice(at)];
}
