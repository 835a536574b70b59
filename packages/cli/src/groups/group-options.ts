/** The options that `tidelog groups` and `tidelog share-groups` have in common. */
import type { Kafka } from '@tidelog/client';
import { kindOf, type GroupKind } from '@tidelog/operations';
import { Option, type Command } from 'commander';
import { collect, wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';

export interface GroupFlags extends CommonFlags {
  readonly group: string[];
  readonly allGroups?: boolean;
}

export interface SelectedGroups {
  readonly kind: GroupKind;
  readonly groupIds: readonly string[];
}

/** Adds the arguments and options that select groups. */
export function withGroups(command: Command): Command {
  return withCommonOptions(command)
    .argument('[groups...]', 'group IDs')
    .option('--group <name>', 'group ID (repeatable; alternative to the arguments)', collect, [])
    .option('--all-groups', 'apply to all groups');
}

/** Returns the action of a command that has the options of `withGroups`. */
export function groupsAction<Flags extends GroupFlags>(
  kind: GroupKind,
  run: (kafka: Kafka, flags: Flags, groups: SelectedGroups) => Promise<void>,
): (named: string[], flags: Flags) => Promise<void> {
  return async (named, flags) => {
    const all = flags.allGroups === true;
    const given = [...new Set([...named, ...flags.group])];
    if (all === given.length > 0) throw new Error('specify either group IDs or --all-groups');
    await withClient(flags, async (kafka) => {
      const listed = all ? await kafka.admin.listGroups() : [];
      const groupIds = all ? listed.filter((group) => kindOf(group) === kind).map(({ groupId }) => groupId) : given;
      await run(kafka, flags, { kind, groupIds });
    });
  };
}

/** Adds the options of `reset-offsets`. `offset` is the name of the group's position, such as `committed offset`. */
export function withResetOptions(command: Command, offset: string): Command {
  return withGroups(command)
    .option('--topic <name[:0,1,...]>', 'topic, optionally with partitions (repeatable)', collect, [])
    .option('--all-topics', `all topics for which the group has ${offset}s`)
    .option('--to-earliest', 'reset to the earliest offset')
    .option('--to-latest', 'reset to the latest offset')
    .option('--to-current', `reset to the ${offset}, or to the latest if there is none`)
    .option('--to-offset <n>', 'reset to this offset, clamped to the available range', wholeNumber)
    .option('--shift-by <n>', `shift the ${offset} by n, which may be negative`, wholeNumber)
    .option('--to-datetime <time>', 'reset to a time, such as 2026-11-29T12:00:00.000 (UTC by default)')
    .option('--by-duration <duration>', 'reset to a duration before now, such as 2h30m or PT2H30M')
    .addOption(
      new Option('--from-file <file>', 'reset to the offsets in a CSV file, as written by --export').conflicts([
        'topic',
        'toEarliest',
        'toLatest',
        'toCurrent',
        'toOffset',
        'shiftBy',
        'toDatetime',
        'byDuration',
      ]),
    )
    .option('--export', 'print the new offsets as CSV')
    .option('--dry-run', 'print the new offsets without committing them (default)')
    .option('--execute', 'commit the new offsets');
}
