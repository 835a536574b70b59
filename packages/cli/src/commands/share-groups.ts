/** `tidelog share-groups`: the equivalent of kafka-share-groups (KIP-932). */
import { settle, type Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { printDeletions } from '../groups/deletions.ts';
import { describe } from '../groups/describe-groups.ts';
import { groupsAction, withGroups, withResetOptions, type SelectedGroups } from '../groups/group-options.ts';
import { list, type ListFlags } from '../groups/list-groups.ts';
import { reset } from '../groups/reset-offsets.ts';
import { collect, oneName, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { examples } from '../support/help-examples.ts';

interface DeleteOffsetsFlags extends CommonFlags {
  readonly group?: string;
  readonly topic: string[];
}

export function addShareGroups(program: Command): void {
  const groups = program
    .command('share-groups')
    .description('list, describe and delete share groups, and reset their offsets');
  withCommonOptions(groups.command('list').description('list share groups with their state and lag'))
    .option('--names', 'print only the group IDs, one per line')
    .option('--state [states]', 'list only groups in these states: Stable, Empty')
    .addHelpText('after', examples('share-groups list', 'share-groups list --state Empty'))
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags, 'share')));
  withGroups(groups.command('describe').description("show a share group's start offsets and lag, members or state"))
    .option('--offsets', 'show the start offset and lag per partition (default)')
    .option('--members', "show the group's members and their assigned partitions")
    .option('--state', "show the group's state, coordinator and assignor")
    .option('--verbose', 'also show the lag in seconds')
    .addHelpText('after', examples('share-groups describe mailers', 'share-groups describe --all-groups --members'))
    .action(groupsAction('share', describe));
  withGroups(groups.command('delete').description('delete empty share groups and their delivery state'))
    .addHelpText('after', examples('share-groups delete mailers'))
    .action(groupsAction('share', remove));
  const resetOffsets = groups
    .command('reset-offsets')
    .description('reset the start offsets of inactive share groups; all later records are delivered again');
  withResetOptions(resetOffsets, 'start offset')
    .addHelpText(
      'after',
      examples(
        'share-groups reset-offsets mailers --topic emails --to-earliest',
        'share-groups reset-offsets mailers --all-topics --to-datetime 2026-11-29T12:00:00.000 --execute',
      ),
    )
    .action(groupsAction('share', reset));
  withCommonOptions(groups.command('delete-offsets').description("delete an inactive group's state in some topics"))
    .argument('[group]', 'group ID')
    .option('--group <name>', 'group ID (alternative to the argument)')
    .option('--topic <name>', 'topic (repeatable)', collect, [])
    .addHelpText('after', examples('share-groups delete-offsets mailers --topic emails'))
    .action(removeOffsets);
}

async function remove({ admin }: Kafka, flags: CommonFlags, { groupIds: names }: SelectedGroups): Promise<void> {
  // DeleteGroups deletes a group of any type, so exclude the names that are not share groups.
  const described = await settle(admin.describeShareGroups(names));
  const deleted = await settle(admin.deleteShareGroups(Object.keys(described.results)));
  const failures = { ...described.failures, ...deleted.failures };
  printDeletions(flags, { names, failures, done: (name) => `Deleted share group ${name}.` });
}

async function removeOffsets(name: string | undefined, flags: DeleteOffsetsFlags): Promise<void> {
  const group = oneName('--group', name, flags.group);
  const { topic: names } = flags;
  if (names.length === 0) throw new Error('specify a topic with --topic <name>');
  const { failures } = await withClient(flags, ({ admin }) => settle(admin.deleteShareGroupOffsets(group, names)));
  printDeletions(flags, { names, failures, done: (topic) => `Deleted the offsets of topic ${topic}.` });
}
