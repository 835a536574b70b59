/** The `list` subcommand of `tidelog groups`. */
import type { Kafka } from '@tidelog/client';
import { readListedLag } from '@tidelog/operations';
import { noRetry } from '../support/admin.ts';
import { printJson, printNames, printNone, printTable } from '../support/output.ts';
import { listGroups, type TypeFlags } from './group-selection.ts';

export interface ListFlags extends TypeFlags {
  readonly state?: string | true;
  readonly names?: boolean;
}

export async function list(kafka: Kafka, flags: ListFlags): Promise<void> {
  const states = typeof flags.state === 'string' ? flags.state.split(',') : undefined;
  const groups = await listGroups(kafka, flags, states);
  const ids = groups.map(({ groupId }) => groupId);
  const types = flags.type?.join(' or ') ?? 'consumer';
  const none = states === undefined ? `There are no ${types} groups.` : 'No groups match the filter.';
  if (flags.names === true) return flags.json === true ? printJson(ids) : printNames(ids, none);
  const lags = await readListedLag(kafka.admin, groups, noRetry);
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
      value: ({ lag, topics }) => {
        if (lag === null) return 'unknown';
        return topics.length === 0 ? '-' : lag;
      },
      right: true,
    },
    { title: 'TOPICS', value: ({ topics }) => topics.join(', ') },
  ]);
}
