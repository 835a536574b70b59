/** `tidelog groups`: the equivalent of kafka-consumer-groups, for both the classic and the consumer protocol. */
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { printDeletions } from '../groups/deletions.ts';
import { describe } from '../groups/describe-groups.ts';
import { groupsAction, withGroups, withResetOptions, type SelectedGroups } from '../groups/group-options.ts';
import { list, type ListFlags } from '../groups/list-groups.ts';
import { reset } from '../groups/reset-offsets.ts';
import { partitionsOf } from '../groups/topic-specs.ts';
import { collect, oneName, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { examples } from '../support/help-examples.ts';

interface DeleteOffsetsFlags extends CommonFlags {
  readonly group?: string;
  readonly topic: string[];
}

export function addGroups(program: Command): void {
  const groups = program
    .command('groups')
    .description('list, describe and delete consumer groups, and reset their offsets');
  withCommonOptions(groups.command('list').description('list consumer groups with their state and lag'))
    .option('--names', 'print only the group IDs, one per line')
    .option('--state [states]', 'list only groups in these states, such as Stable,Empty')
    .option('--type <types>', 'list only groups of these types: classic, consumer, share (default: all but share)')
    .addHelpText('after', examples('groups list', 'groups list --state Empty,Dead'))
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags, 'consumer')));
  addDescribe(groups);
  withGroups(groups.command('delete').description('delete empty groups and their committed offsets'))
    .addHelpText('after', examples('groups delete billing reports'))
    .action(groupsAction('consumer', remove));
  addReset(groups);
  withCommonOptions(
    groups
      .command('delete-offsets')
      .description('delete committed offsets of topics that the group no longer consumes'),
  )
    .argument('[group]', 'group ID')
    .option('--group <name>', 'group ID (alternative to the argument)')
    .requiredOption('--topic <name[:0,1,...]>', 'topic, optionally with partitions (repeatable)', collect, [])
    .addHelpText('after', examples('groups delete-offsets billing --topic orders:0,1'))
    .action((name: string | undefined, flags: DeleteOffsetsFlags) => {
      const group = oneName('--group', name, flags.group);
      return withClient(flags, (kafka) => removeOffsets(kafka, group, flags));
    });
}

function addDescribe(groups: Command): void {
  withGroups(groups.command('describe').description("show a group's offsets and consumer lag, members or state"))
    .option('--offsets', 'show committed offset, end offset, lag and consumer per partition (default)')
    .option('--members', "show the group's members")
    .option('--verbose', "also show the lag in seconds or, with --members, each member's assigned partitions")
    .option('--state', "show the group's state, coordinator and assignor")
    .addHelpText('after', examples('groups describe billing', 'groups describe --all-groups --state'))
    .action(groupsAction('consumer', describe));
}

function addReset(groups: Command): void {
  const command = groups.command('reset-offsets').description('reset the committed offsets of inactive groups');
  withResetOptions(command, 'committed offset')
    .addHelpText(
      'after',
      examples(
        'groups reset-offsets billing --topic orders --to-earliest',
        'groups reset-offsets billing --topic orders:0,1 --shift-by -100 --execute',
        'groups reset-offsets billing --all-topics --to-current --export > offsets.csv',
        'groups reset-offsets billing --from-file offsets.csv --execute',
        'groups reset-offsets --all-groups --all-topics --by-duration PT1H --execute',
      ),
    )
    .action(groupsAction('consumer', reset));
}

async function remove({ admin }: Kafka, flags: CommonFlags, { groupIds: names }: SelectedGroups): Promise<void> {
  const { failures } = await settle(admin.deleteConsumerGroups(names));
  printDeletions(flags, { names, failures, done: (name) => `Deleted group ${name}.` });
}

async function removeOffsets(kafka: Kafka, group: string, flags: DeleteOffsetsFlags): Promise<void> {
  if (flags.topic.length === 0) throw new Error('specify a topic with --topic <name>');
  const partitions = await partitionsOf(kafka, flags.topic);
  const { failures } = await settle(kafka.admin.deleteConsumerGroupOffsets(group, partitionsByTopic(partitions)));
  const names = partitions.map(partitionName);
  printDeletions(flags, { names, failures, done: (name) => `Deleted the offset of ${name}.` });
}
