/** Reads the record filters from the URL, and converts them to API queries and to a `tidelog consume` command. */
import { shellWord } from '../../core/shell-word.ts';

export const starts = {
  newest: 'Newest first',
  oldest: 'Oldest first',
  offset: 'From offset',
  time: 'From time',
} as const;
export type Start = keyof typeof starts;

export interface RecordFilter {
  readonly from: Start;
  /** The start offset, or the start time in the format of a `datetime-local` input. */
  readonly at: string;
  readonly partition: string;
  readonly text: string;
  readonly key: string;
  readonly isLive: boolean;
}

export function filterOf(query: URLSearchParams): RecordFilter {
  const from = query.get('from') ?? '';
  return {
    from: from in starts ? (from as Start) : 'newest',
    at: query.get('at') ?? '',
    partition: query.get('partition') ?? '',
    text: query.get('text') ?? '',
    key: query.get('key') ?? '',
    isLive: query.has('live'),
  };
}

export function apiQueryOf({ from, at, partition, text, key }: RecordFilter): string {
  const start = {
    newest: {},
    oldest: { from },
    offset: { offset: at || '0' },
    time: at === '' ? { from: 'oldest' } : { time: String(new Date(at).getTime()) },
  }[from];
  return queryOf({ ...start, partition, text, key });
}

export function liveQueryOf({ partition, text, key }: RecordFilter): string {
  return queryOf({ partition, text, key });
}

function queryOf(fields: Readonly<Record<string, string>>): string {
  return new URLSearchParams(Object.entries(fields).filter(([, value]) => value !== '')).toString();
}

export function commandOf(topic: string, { from, at, partition, text, isLive }: RecordFilter): string {
  const of = partition === '' ? topic : `${topic} --partition ${partition}`;
  const since = from === 'time' && at !== '' ? ` --from ${new Date(at).toISOString()}` : '';
  const grep = text === '' ? '' : ` | grep -iF ${shellWord(text)}`;
  return `consume ${of}${isLive ? ' --from latest' : `${since} --exit`}${grep}`;
}
