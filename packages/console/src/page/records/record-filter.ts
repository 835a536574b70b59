/** Reads the record filters from the URL, and converts them to API queries and to a `tidelog consume` command. */
import { shellWord } from '@tidelog/base/shell-word';
import type { LiveQuery } from '../../api/records.ts';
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
  /** The start offset, or the start time in the format of a `datetime-local` input. */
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

export function searchQueryOf(filter: RecordFilter): SearchQuery {
  const { from, at, until, cursor } = filter;
  const positions: Record<Start, SearchQuery> = {
    newest: {},
    oldest: { from: 'oldest' },
    offset: { offset: Number(at), ...(until !== '' && { endOffset: Number(until) }) },
    time: {
      ...(at === '' ? { from: 'oldest' } : { time: new Date(at).getTime() }),
      ...(until !== '' && { endTime: new Date(until).getTime() }),
    },
  };
  return { ...positions[from], ...conditionsOf(filter), ...(cursor !== '' && { cursor }) };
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

/** Returns the options that select the view's records, each with a leading space. */
export function optionsOf(topic: TopicShape, filter: RecordFilter): string {
  const { partition, key, text, where, showsUncommitted } = filter;
  const options = {
    partition,
    from: filter.isLive ? 'latest' : positionOptionOf(filter.from, filter.at),
    until: positionOptionOf(filter.from, filter.until),
    'with-key': key,
    contains: text,
    filter: where,
    'isolation-level': showsUncommitted ? 'read_uncommitted' : '',
  };
  const given = Object.entries(options).filter(([, value]) => value !== '');
  // The CLI accepts an offset only with explicit partitions.
  const needsPartitions = partition === '' && filter.from === 'offset' && options.from + options.until !== '';
  const partitions = needsPartitions ? topic.partitionList.map((one) => ` -p ${one.partition}`) : [];
  return [...partitions, ...given.map(([name, value]) => ` --${name} ${shellWord(value)}`)].join('');
}

function positionOptionOf(from: Start, at: string): string {
  if (from === 'offset') return at;
  const time = new Date(at);
  return from === 'time' && !Number.isNaN(time.getTime()) ? time.toISOString() : '';
}
