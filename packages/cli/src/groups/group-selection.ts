/** Selects the groups of a `tidelog groups` command. A command acts either on consumer groups or on share groups. */
import { settle, type GroupListing, type Kafka } from '@tidelog/client';
import type { GroupKind } from '@tidelog/operations';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';

export interface TypeFlags extends CommonFlags {
  readonly type?: readonly string[];
}

export interface GroupFlags extends TypeFlags {
  readonly group: string[];
  readonly allGroups?: boolean;
}

export interface SelectedGroups {
  readonly kind: GroupKind;
  readonly groupIds: readonly string[];
}

/** The types of consumer groups, which are named after their protocols. */
const consumerTypes = ['classic', 'consumer'];
const allTypes = [...consumerTypes, 'share', 'streams'];

export function typeOption(defaultText: string): Option {
  const description = `group types: classic, consumer or share (default: ${defaultText})`;
  return new Option('--type <type,...>', description).argParser((text) => {
    const types = text.toLowerCase().split(',');
    if (types.every((type) => allTypes.includes(type))) return types;
    throw new InvalidArgumentError(`Expected one or more of ${allTypes.join(', ')}.`);
  });
}

/** Adds the arguments and options that select groups. */
export function withGroups(command: Command): Command {
  return withCommonOptions(command)
    .argument('[groups...]', 'group IDs')
    .option('--group <name>', 'group ID (repeatable; alternative to the arguments)', collect, [])
    .option('--all-groups', 'apply to all consumer groups, or to all groups of --type')
    .addOption(typeOption('that of the named groups, or else classic,consumer'));
}

/** Returns the action of a command that has the options of `withGroups`. */
export function groupsAction<Flags extends GroupFlags>(
  run: (kafka: Kafka, flags: Flags, groups: SelectedGroups) => Promise<void>,
): (named: string[], flags: Flags) => Promise<void> {
  return async (named, flags) => {
    const isAll = flags.allGroups === true;
    const given = [...new Set([...named, ...flags.group])];
    if (isAll === given.length > 0) throw new Error('specify either group IDs or --all-groups');
    await withClient(flags, async (kafka) => {
      const kind = await selectKind(kafka, given, flags);
      const groupIds = isAll ? (await listGroups(kafka, flags)).map(({ groupId }) => groupId) : given;
      await run(kafka, flags, { kind, groupIds });
    });
  };
}

/** Lists the groups of the types in `--type`, or else the consumer groups. */
export async function listGroups({ admin }: Kafka, flags: TypeFlags, states?: string[]): Promise<GroupListing[]> {
  const { type: types = consumerTypes } = flags;
  const groups = await admin.listGroups({ states });
  // A broker without KIP-848 reports no type, and cannot filter by type.
  return groups.filter(({ type }) => types.includes(type.toLowerCase() || 'classic'));
}

/** Returns the kind that `--type` names, or else that of the named groups. A new group is a consumer group. */
export async function selectKind(kafka: Kafka, named: readonly string[], { type }: TypeFlags): Promise<GroupKind> {
  if (type !== undefined) return kindOfTypes(type);
  const shareGroups = await shareGroupsAmong(kafka, named);
  if (shareGroups.length === 0) return 'consumer';
  const other = named.find((groupId) => !shareGroups.includes(groupId));
  if (other === undefined) return 'share';
  throw new Error(`${shareGroups[0]} is a share group, but ${other} is not: run the command once for each type`);
}

function kindOfTypes(types: readonly string[]): GroupKind {
  if (types.every((type) => consumerTypes.includes(type))) return 'consumer';
  if (types.every((type) => type === 'share')) return 'share';
  throw new Error(`invalid --type ${types.join(',')}: expected either share, or one or both of classic and consumer`);
}

/** Ignores failed lookups, because the command's own request reports the same error. */
export async function shareGroupsAmong({ admin }: Kafka, groupIds: readonly string[]): Promise<string[]> {
  const { results } = await settle(admin.describeShareGroups(groupIds));
  return Object.keys(results);
}
