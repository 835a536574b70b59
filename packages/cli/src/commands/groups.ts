/** `tidelog groups`: the equivalent of kafka-consumer-groups and kafka-share-groups (KIP-932). */
import { Option, type Command } from 'commander';
import { deleteGroups, deleteOffsets, type DeleteOffsetsFlags } from '../groups/deletions.ts';
import { describe } from '../groups/describe-groups.ts';
import { groupsAction, typeOption, withGroups } from '../groups/group-selection.ts';
import { list, type ListFlags } from '../groups/list-groups.ts';
import { reset } from '../groups/reset-offsets.ts';
import { collect, oneName, wholeNumber, withClient, withCommonOptions } from '../support/common-options.ts';
import { examples } from '../support/help-examples.ts';

export function addGroups(program: Command): void {
  const groups = program
    .command('groups')
    .description('list, describe and delete consumer groups and share groups, and reset their offsets');
  withCommonOptions(groups.command('list').description('list groups with their state and lag'))
    .option('--names', 'print only the group IDs, one per line')
    .option('--state [states]', 'list only groups in these states, such as Stable,Empty')
    .addOption(typeOption('classic,consumer'))
    .addHelpText('after', examples('groups list', 'groups list --state Empty,Dead', 'groups list --type share'))
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags)));
  addDescribe(groups);
  withGroups(groups.command('delete').description('delete empty groups and their offsets'))
    .addHelpText('after', examples('groups delete billing reports'))
    .action(groupsAction(deleteGroups));
  addReset(groups);
  withCommonOptions(
    groups.command('delete-offsets').description('delete the offsets of topics that the group no longer consumes'),
  )
    .argument('[group]', 'group ID')
    .option('--group <name>', 'group ID (alternative to the argument)')
    .requiredOption('--topic <name[:0,1,...]>', 'topic, optionally with partitions (repeatable)', collect, [])
    .addOption(typeOption('that of the group'))
    .addHelpText('after', examples('groups delete-offsets billing --topic orders:0,1'))
    .action((name: string | undefined, flags: DeleteOffsetsFlags) => {
      const group = oneName('--group', name, flags.group);
      return withClient(flags, (kafka) => deleteOffsets(kafka, group, flags));
    });
}

function addDescribe(groups: Command): void {
  withGroups(groups.command('describe').description("show a group's offsets and consumer lag, members or state"))
    .option('--offsets', 'show the offset and lag per partition (default)')
    .option('--members', "show the group's members")
    .option('--verbose', "also show the lag in seconds or, with --members, each member's assigned partitions")
    .option('--state', "show the group's state, coordinator and assignor")
    .addHelpText('after', examples('groups describe billing', 'groups describe --all-groups --state'))
    .action(groupsAction(describe));
}

function addReset(groups: Command): void {
  const command = groups
    .command('reset-offsets')
    .description('reset the offsets of inactive groups; a share group then redelivers all later records');
  withGroups(command)
    .option('--topic <name[:0,1,...]>', 'topic, optionally with partitions (repeatable)', collect, [])
    .option('--all-topics', 'all topics for which the group has offsets')
    .option('--to-earliest', 'reset to the earliest offset')
    .option('--to-latest', 'reset to the latest offset')
    .option('--to-current', 'reset to the current offset, or to the latest if there is none')
    .option('--to-offset <n>', 'reset to this offset, clamped to the available range', wholeNumber)
    .option('--shift-by <n>', 'shift the current offset by n, which may be negative', wholeNumber)
    .option('--to-datetime <time>', 'reset to a time, such as 2026-11-29T12:00Z or 2026-11-29T13:00+01:00')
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
    .option('--execute', 'commit the new offsets')
    .addHelpText(
      'after',
      examples(
        'groups reset-offsets billing --topic orders --to-earliest',
        'groups reset-offsets billing --topic orders:0,1 --shift-by -100 --execute',
        'groups reset-offsets billing --all-topics --to-current --export > offsets.csv',
        'groups reset-offsets billing --from-file offsets.csv --execute',
        'groups reset-offsets --all-groups --all-topics --by-duration 1h --execute',
        'groups reset-offsets --all-groups --type share --all-topics --to-latest --execute',
      ),
    )
    .action(groupsAction(reset));
}
