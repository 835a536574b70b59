/** `tidelog groups`: what Kafka's kafka-consumer-groups does, for classic groups and those of the consumer protocol. */
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { describe, type DescribeFlags } from '../groups/describe-groups.ts';
import { reset, type ResetFlags } from '../groups/reset-offsets.ts';
import { partitionsOf } from '../groups/topic-specs.ts';
import { collect, wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printNames, printNone, printTable } from '../support/output.ts';

interface ListFlags extends CommonFlags {
  readonly state?: string | true;
  readonly type?: string;
}

interface GroupFlags extends CommonFlags {
  readonly group: string[];
  readonly allGroups?: boolean;
}

interface DeleteOffsetsFlags extends CommonFlags {
  readonly group: string;
  readonly topic: string[];
}

export function addGroups(program: Command): void {
  const groups = program.command('groups').description('list, describe and delete groups, and move their offsets');
  withCommonOptions(groups.command('list').description('print the names of all groups'))
    .option('--state [states]', 'with state and type; only these states, if given (Stable,Empty)')
    .option('--type <types>', 'only these types: classic, consumer')
    .addHelpText('after', examples('groups list', 'groups list --state Empty,Dead'))
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags)));
  addDescribe(groups);
  withGroups(groups.command('delete').description('delete groups without members, and their offsets'))
    .addHelpText('after', examples('groups delete billing reports'))
    .action((named: string[], flags: GroupFlags) =>
      withGroupsOf(named, flags, (kafka, names) => remove(kafka, flags, names)),
    );
  addReset(groups);
  withCommonOptions(groups.command('delete-offsets').description('forget offsets of topics that nobody reads'))
    .requiredOption('--group <name>', 'whose')
    .requiredOption('--topic <name[:0,1,...]>', 'of which topic, or partitions of it (repeatable)', collect, [])
    .addHelpText('after', examples('groups delete-offsets --group billing --topic orders:0,1'))
    .action((flags: DeleteOffsetsFlags) => withClient(flags, (kafka) => removeOffsets(kafka, flags)));
}

function addDescribe(groups: Command): void {
  withGroups(groups.command('describe').description('show offsets and lag, members, or state'))
    .option('--offsets', 'every partition: committed offset, end, lag and who reads it (this is the default)')
    .option('--members', 'the members')
    .option('--verbose', 'with --members: which partitions each has')
    .option('--state', 'state, coordinator and assignor')
    .addHelpText('after', examples('groups describe billing', 'groups describe --all-groups --state'))
    .action((named: string[], flags: DescribeFlags & GroupFlags) =>
      withGroupsOf(named, flags, (kafka, names) => describe(kafka, flags, names)),
    );
}

function addReset(groups: Command): void {
  withGroups(groups.command('reset-offsets').description('move the committed offsets of groups without members'))
    .option('--topic <name[:0,1,...]>', 'a topic, or partitions of it (repeatable)', collect, [])
    .option('--all-topics', 'every topic that the group has offsets of')
    .option('--to-earliest', 'to the first offset')
    .option('--to-latest', 'to the end')
    .option('--to-current', 'to the committed offset; to the end where there is none')
    .option('--to-offset <n>', 'to this offset, or the nearest that exists', wholeNumber)
    .option('--shift-by <n>', 'by so many, forwards or (negative) back', wholeNumber)
    .option('--to-datetime <time>', 'to the first record from then on: 2026-11-29T12:00:00.000, in UTC unless it says')
    .option('--by-duration <duration>', 'to the first record from so long ago on: PT2H30M, P1D')
    .option('--dry-run', 'only show what would be (this is the default)')
    .option('--execute', 'do it')
    .addHelpText(
      'after',
      examples(
        'groups reset-offsets billing --topic orders --to-earliest',
        'groups reset-offsets billing --topic orders:0,1 --shift-by -100 --execute',
        'groups reset-offsets --all-groups --all-topics --by-duration PT1H --execute',
      ),
    )
    .action((named: string[], flags: ResetFlags & GroupFlags) =>
      withGroupsOf(named, flags, (kafka, names) => reset(kafka, flags, names)),
    );
}

function withGroups(command: Command): Command {
  return withCommonOptions(command)
    .argument('[groups...]', 'their names')
    .option('--group <name>', 'the same (repeatable)', collect, [])
    .option('--all-groups', 'every group');
}

function examples(...lines: string[]): string {
  return `\nExample${lines.length === 1 ? '' : 's'}:\n${lines.map((line) => `  tidelog ${line}`).join('\n')}`;
}

async function withGroupsOf(
  named: readonly string[],
  flags: GroupFlags,
  run: (kafka: Kafka, names: readonly string[]) => Promise<void>,
): Promise<void> {
  const all = flags.allGroups === true;
  const groups = [...new Set([...named, ...flags.group])];
  if (all === groups.length > 0) throw new Error('say which groups: their names, or --all-groups');
  await withClient(flags, async (kafka) => {
    await run(kafka, all ? (await kafka.admin.listGroups()).map(({ groupId }) => groupId) : groups);
  });
}

async function list(kafka: Kafka, flags: ListFlags): Promise<void> {
  const { state, type } = flags;
  const states = typeof state === 'string' ? state.split(',') : undefined;
  const groups = await kafka.admin.listGroups({ states, types: type?.split(',') });
  if (flags.json === true) return printJson(groups);
  if (state === undefined && type === undefined) {
    return printNames(
      groups.map(({ groupId }) => groupId),
      'There are no groups.',
    );
  }
  if (groups.length === 0) return printNone('No group is like that.');
  printTable(groups, [
    { title: 'GROUP', value: ({ groupId }) => groupId },
    { title: 'TYPE', value: (group) => group.type },
    { title: 'STATE', value: (group) => group.state },
  ]);
}

async function remove(kafka: Kafka, flags: GroupFlags, names: readonly string[]): Promise<void> {
  const deleted = kafka.admin.deleteConsumerGroups(names);
  await report(flags, { names, deleted, done: (name) => `Deleted group ${name}.` });
}

async function removeOffsets(kafka: Kafka, flags: DeleteOffsetsFlags): Promise<void> {
  if (flags.topic.length === 0) throw new Error('say of which topic: --topic <name>');
  const partitions = await partitionsOf(kafka, flags.topic);
  const deleted = kafka.admin.deleteConsumerGroupOffsets(flags.group, partitionsByTopic(partitions));
  await report(flags, {
    names: partitions.map(partitionName),
    deleted,
    done: (name) => `Deleted the offset of ${name}.`,
  });
}

interface Deletion {
  readonly names: readonly string[];
  readonly deleted: Promise<void>;
  readonly done: (name: string) => string;
}

async function report(flags: CommonFlags, { names, deleted, done }: Deletion): Promise<void> {
  const { failures } = await settle(deleted);
  const shown = names.map((what) => ({ what, error: failures[what]?.message ?? null }));
  if (flags.json === true) printJson(shown);
  else for (const { what, error } of shown) console.log(error ?? done(what));
  if (shown.some(({ error }) => error !== null)) process.exitCode = 1;
}
