/** Checks a command line against the tree of commands without running it. */
import type { Command } from 'commander';

/**
 * Describes the first unknown subcommand or option. Values and missing arguments are not checked, because a page can
 * name a command without them. The check ends at a placeholder for a subcommand, such as `<command>`.
 */
export function findUsageError(command: Command, args: readonly string[]): string | undefined {
  const [first = '', ...rest] = args;
  const subcommand = command.commands.find((one) => one.name() === first);
  if (subcommand !== undefined) return findUsageError(subcommand, rest);
  if (command.commands.length === 0) return findUnknownOption(command, args);
  if (first === 'help') return findUsageError(command, rest);
  if (/^[a-z]/.test(first)) return `${command.name()} has no subcommand ${first}`;
  if (!first.startsWith('-')) return undefined;
  // `run` is the default subcommand of `mirror`.
  const target = command.commands.find((one) => one.name() === 'run') ?? command;
  return findUnknownOption(target, args);
}

function findUnknownOption(command: Command, args: readonly string[]): string | undefined {
  const known = ['--help', '-h', ...command.options.flatMap(({ long, short }) => [long, short])];
  const given = args.flatMap((argument) => /^(?:--[a-z][\w.-]*\w|-[a-z])(?==|$)/i.exec(argument)?.[0] ?? []);
  const unknown = given.find((option) => !known.includes(option));
  return unknown === undefined ? undefined : `${command.name()} has no option ${unknown}`;
}
