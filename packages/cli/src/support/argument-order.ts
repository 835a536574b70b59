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
  while (at < args.length) {
    const argument = args[at] ?? '';
    const [name = ''] = argument.split('=', 1);
    const isCommon = withValue.has(name) || withoutValue.has(name);
    if (!isCommon && argument.startsWith('-')) break;
    const length = withValue.has(argument) ? 2 : 1;
    const target = isCommon ? moved : kept;
    target.push(...args.slice(at, at + length));
    at += length;
  }
  // Preserve the order, so that the last occurrence of a repeated option wins.
  return [...kept, ...moved, ...args.slice(at)];
}
