/** Reads the record filters from the URL, and converts them to API queries and to a `tidelog consume` command. */
import type { LiveQuery } from '../../api/records.ts';
import { shellWord } from '../../core/shell-word.ts';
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
  const { from, at, cursor } = filter;
  const positions: Record<Start, SearchQuery> = {
    newest: {},
    oldest: { from: 'oldest' },
    offset: { offset: Number(at) },
    time: at === '' ? { from: 'oldest' } : { time: new Date(at).getTime() },
  };
  return { ...positions[from], ...conditionsOf(filter), ...(cursor !== '' && { cursor }) };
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

export function commandOf(topic: string, { from, at, partition, isLive }: RecordFilter): string {
  const of = partition === '' ? topic : `${topic} --partition ${shellWord(partition)}`;
  const time = new Date(at);
  const since = from === 'time' && !Number.isNaN(time.getTime()) ? ` --from ${time.toISOString()}` : '';
  return `consume ${of}${isLive ? ' --from latest' : `${since} --exit`}`;
}

/** Returns the shell pipeline that applies the text filter to the output of the command. */
export function pipeOf({ text }: RecordFilter): string {
  return text === '' ? '' : ` | grep -iF ${shellWord(text)}`;
}
