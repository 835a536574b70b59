/** Reads the record filters from the URL, and converts them to API queries and to a `tidelog consume` command. */
import { shellWord } from '@tidelog/base/shell-word';
import type { ReplaySelection } from '@tidelog/operations/views';
import type { LiveQuery } from '../../api/records.ts';
import { boundParsers, errorOf } from '../data/parsers.ts';
import type { SearchQuery } from '../data/use-record-search.ts';

export const starts = {
  newest: 'Newest first',
  oldest: 'Oldest first',
  offset: 'From offset',
  time: 'From time',
} as const;
type Start = keyof typeof starts;

export interface RecordFilter {
  readonly from: Start;
  /** The start offset, or the start time in ISO 8601 format. */
  readonly at: string;
  /** The end, which is excluded, in the format of `at`. */
  readonly until: string;
  readonly partition: string;
  readonly text: string;
  readonly key: string;
  readonly where: string;
  /** The position of the page, or an empty string for the first page. */
  readonly cursor: string;
  readonly showsUncommitted: boolean;
  readonly isLive: boolean;
}

export function filterOf(query: URLSearchParams): RecordFilter {
  const from = query.get('from') ?? '';
  const isLive = query.has('live');
  return {
    from: Object.hasOwn(starts, from) && !isLive ? (from as Start) : 'newest',
    at: query.get('at') ?? '',
    until: query.get('until') ?? '',
    partition: query.get('partition') ?? '',
    text: query.get('text') ?? '',
    key: query.get('key') ?? '',
    where: query.get('where') ?? '',
    cursor: query.get('cursor') ?? '',
    showsUncommitted: query.has('uncommitted'),
    isLive,
  };
}

export function isSearch({ text, key, where }: RecordFilter): boolean {
  return text !== '' || key !== '' || where !== '';
}

/** Returns false if the start or the end is invalid. The other functions of this file then throw. */
export function hasValidRange({ from, at, until }: RecordFilter): boolean {
  return (
    (from !== 'offset' && from !== 'time') ||
    [at, until].every((text) => errorOf(boundParsers[from], text) === undefined)
  );
}

export function searchQueryOf(filter: RecordFilter): SearchQuery {
  const { from, at, until, cursor } = filter;
  const rest = { ...conditionsOf(filter), ...(cursor !== '' && { cursor }) };
  if (from === 'newest') return rest;
  if (from === 'oldest') return { from, ...rest };
  const [start, end] = [at, until].map((text) => (text === '' ? undefined : boundParsers[from].parse(text)));
  return {
    from: 'oldest',
    ...(from === 'offset' ? { offset: start, endOffset: end } : { time: start, endTime: end }),
    ...rest,
  };
}

/** Returns the query for all pages of the view, oldest first. */
export function wholeQueryOf(filter: RecordFilter): SearchQuery {
  return searchQueryOf({ ...filter, from: filter.from === 'newest' ? 'oldest' : filter.from, cursor: '' });
}

export function liveQueryOf(filter: RecordFilter): string {
  const fields = Object.entries(conditionsOf(filter));
  return new URLSearchParams(fields.map(([name, value]) => [name, String(value)])).toString();
}

function conditionsOf({ partition, text, key, where, showsUncommitted }: RecordFilter): LiveQuery {
  return {
    ...(partition !== '' && { partition: Number(partition) }),
    ...(text !== '' && { text }),
    ...(key !== '' && { key }),
    ...(where !== '' && { where }),
    ...(showsUncommitted && { isolation: 'read_uncommitted' }),
  };
}

interface TopicShape {
  readonly name: string;
  readonly partitionList: readonly { readonly partition: number }[];
}

export function commandOf(topic: TopicShape, filter: RecordFilter): string {
  return `tidelog consume ${topic.name}${optionsOf(topic, filter)}${filter.isLive ? '' : ' --exit'}`;
}

/** Returns the view's filters as the options of the CLI give them, so that either can continue the other's replay. */
export function selectionOf(topic: TopicShape, filter: RecordFilter): ReplaySelection {
  const { partition, key, text, where, showsUncommitted } = filter;
  const from = filter.isLive ? 'latest' : positionOptionOf(filter.from, filter.at);
  const until = positionOptionOf(filter.from, filter.until);
  // The CLI accepts an offset only with explicit partitions.
  const implied =
    filter.from === 'offset' && (from ?? until) !== undefined ? topic.partitionList.map((one) => one.partition) : [];
  const conditions = { key: key || undefined, text: text || undefined, where: where || undefined };
  const isolation = showsUncommitted ? 'read_uncommitted' : undefined;
  return { partitions: partition === '' ? implied : [Number(partition)], from, until, ...conditions, isolation };
}

/** Returns the options that select the view's records, each with a leading space. */
export function optionsOf(topic: TopicShape, filter: RecordFilter): string {
  const { partitions = [], from, until, key, text, where, isolation } = selectionOf(topic, filter);
  const options = { from, until, 'with-key': key, contains: text, filter: where, 'isolation-level': isolation };
  return [
    ...partitions.map((one) => ` ${filter.partition === '' ? '-p' : '--partition'} ${one}`),
    ...Object.entries(options).map(([name, value]) => (value === undefined ? '' : ` --${name} ${shellWord(value)}`)),
  ].join('');
}

function positionOptionOf(from: Start, at: string): string | undefined {
  if (at === '' || (from !== 'offset' && from !== 'time')) return undefined;
  const position = boundParsers[from].parse(at);
  return from === 'offset' ? String(position) : new Date(position).toISOString();
}
