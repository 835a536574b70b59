/**
 * The limits on the state that clients can create. Each kind of state has its own limit, so that one kind cannot starve
 * the others. The name of a kind is also part of its `tidelog_state_*` metrics.
 */
import type { Limit } from '@tidelog/base';
import { hintFor } from './suggestions.ts';

/** The kinds that `max.state.bytes` limits. The default budget is the heap limit divided by the number. */
const heapDivisors = {
  groups: 16,
  group_members: 16,
  committed_offsets: 8,
  transactional_ids: 16,
  transaction_partitions: 64,
  topic_configs: 32,
  group_configs: 128,
  broker_configs: 256,
  client_metrics: 256,
  client_quotas: 64,
  scram_credentials: 64,
  acls: 32,
  job_locks: 16,
  // The indexes of job queues are outside the heap.
  job_queues: 2,
};

/** The kinds that are limited by count. The default allows one entry per `heapBytes` of the heap limit. */
const countedKinds = {
  broker_replicas: { setting: 'max.broker.replicas', heapBytes: 65_536 },
  log_segments: { setting: 'max.log.segments', heapBytes: 16_384 },
  producer_ids: { setting: 'max.producer.ids', heapBytes: 1024 },
  share_waiting_records: { setting: 'max.share.waiting.records', heapBytes: 2048 },
} as const;

type SizedKind = keyof typeof heapDivisors;
export type CountedKind = keyof typeof countedKinds;
export type StateKind = SizedKind | CountedKind;

const sizedKinds = Object.keys(heapDivisors);

export type StateLimitSetting = Omit<Limit, 'measure'>;

type LimitValues = Readonly<
  Record<(typeof countedKinds)[CountedKind]['setting'], number | null> & Record<'max.state.bytes', readonly string[]>
>;

interface LimitSource {
  readonly current: LimitValues;
  readonly staticValues: LimitValues;
}

export function defaultCountOf(kind: CountedKind, heapLimitBytes: number): number {
  return Math.floor(heapLimitBytes / countedKinds[kind].heapBytes);
}

export function stateLimitOf(kind: StateKind, source: LimitSource, heapLimitBytes: number): StateLimitSetting {
  if (isCounted(kind)) {
    const { setting } = countedKinds[kind];
    const max = (): number => source.current[setting] ?? defaultCountOf(kind, heapLimitBytes);
    return { kind, unit: 'entries', setting, max };
  }
  const budgetIn = (values: LimitValues): number | undefined =>
    values['max.state.bytes'].map(parseBudget).find((one) => one?.kind === kind)?.bytes;
  let parsed: LimitValues | undefined;
  let bytes = 0;
  // Requests read the limit, so it is parsed only when the settings have changed.
  const max = (): number => {
    if (parsed === source.current) return bytes;
    parsed = source.current;
    // A dynamic list that raises one budget must not reset the others that the static configuration has raised.
    bytes = budgetIn(parsed) ?? budgetIn(source.staticValues) ?? Math.floor(heapLimitBytes / heapDivisors[kind]);
    return bytes;
  };
  return { kind, unit: 'bytes', setting: `${kind} in max.state.bytes`, max };
}

/** Returns the reason why the items of `max.state.bytes` are invalid, or undefined if they are valid. */
export function stateBudgetsError(items: readonly string[]): string | undefined {
  const seen = new Set<string>();
  for (const item of items) {
    const budget = parseBudget(item);
    if (budget === undefined || budget.bytes < 1) {
      return `invalid entry "${item}": expected <kind>:<bytes> with at least 1 byte, for example acls:1048576`;
    }
    const { kind } = budget;
    if (isCounted(kind)) return `${kind} is limited by count: set ${countedKinds[kind].setting} instead`;
    if (!sizedKinds.includes(kind)) {
      return `unknown kind "${kind}"${hintFor(kind, sizedKinds)}: expected one of ${sizedKinds.join(', ')}`;
    }
    if (seen.has(kind)) return `${kind} is listed more than once`;
    seen.add(kind);
  }
  return undefined;
}

/** Returns the error message for a key such as `max.acls.bytes`, or undefined if the key does not name a budget. */
export function budgetKeyError(key: string): string | undefined {
  const kind = /^max\.(.+)\.bytes$/.exec(key)?.[1]?.replaceAll('.', '_');
  if (kind === undefined || !sizedKinds.includes(kind)) return undefined;
  return `${key} is not a setting: add ${kind}:<bytes> to max.state.bytes instead`;
}

function isCounted(kind: string): kind is CountedKind {
  return Object.hasOwn(countedKinds, kind);
}

function parseBudget(item: string): { readonly kind: string; readonly bytes: number } | undefined {
  const [, kind, bytes] = /^([^:\s]+)\s*:\s*(\d+)$/.exec(item) ?? [];
  return kind === undefined ? undefined : { kind, bytes: Number(bytes) };
}
