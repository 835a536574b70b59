/**
 * The options that every verb has may stand in front of the noun or the verb too:
 *
 *   tidelog --bootstrap-server kafka:9092 topics list   is   tidelog topics list --bootstrap-server kafka:9092
 */

const withValue = new Set(['--bootstrap-server', '--command-config', '--timeout']);
const withoutValue = new Set(['--json']);

export function optionsBehindVerb(args: readonly string[]): string[] {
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
  // In the order in which they were typed: of an option that stands twice the later one counts.
  return [...kept, ...moved, ...args.slice(at)];
}
