/** The `list` subcommand of `tidelog groups` and `tidelog share-groups`. */
import type { Kafka } from '@tidelog/client';
import { kindOf, readListedLag, type GroupKind } from '@tidelog/operations';
import { noRetry } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson, printNames, printNone, printTable } from '../support/output.ts';

export interface ListFlags extends CommonFlags {
  readonly state?: string | true;
  readonly type?: string;
  readonly names?: boolean;
}

/** Lists the groups of the types in --type, or else those of the given kind. */
export async function list({ admin }: Kafka, flags: ListFlags, kind: GroupKind): Promise<void> {
  const { state, type } = flags;
  const states = typeof state === 'string' ? state.split(',') : undefined;
  const listed = await admin.listGroups({ states, types: type?.split(',') });
  const groups = listed.filter((group) => type !== undefined || kindOf(group) === kind);
  const ids = groups.map(({ groupId }) => groupId);
  const none =
    states === undefined && type === undefined ? `There are no ${kind} groups.` : 'No groups match the filter.';
  if (flags.names === true) return flags.json === true ? printJson(ids) : printNames(ids, none);
  const lags = await readListedLag(admin, groups, noRetry);
  const rows = groups.map((group) => {
    const partitions = lags.get(group.groupId) ?? [];
    // Report the total as unknown if the lag of any partition is unknown, because a partial sum could hide a backlog.
    const isKnown = lags.has(group.groupId) && partitions.every(({ lag }) => lag !== undefined);
    const lag = isKnown ? partitions.reduce((sum, one) => sum + (one.lag ?? 0), 0) : null;
    return { ...group, lag, topics: [...new Set(partitions.map(({ topic }) => topic))] };
  });
  if (flags.json === true) return printJson(rows);
  if (rows.length === 0) return printNone(none);
  printTable(rows, [
    { title: 'GROUP', value: ({ groupId }) => groupId },
    { title: 'TYPE', value: (group) => group.type },
    { title: 'STATE', value: (group) => group.state },
    {
      title: 'LAG',
      value: ({ lag, topics }) => (lag === null ? 'unknown' : topics.length === 0 ? '-' : lag),
      right: true,
    },
    { title: 'TOPICS', value: ({ topics }) => topics.join(', ') },
  ]);
}
