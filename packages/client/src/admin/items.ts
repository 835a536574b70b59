/**
 * Operations on several things at once: each has its own result. What only has to wait for an election or a quota is
 * asked again; when all have come to an end the results are there, or one error that has all of them.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { isTransient } from '../cluster/core/error-codes.ts';
import { KafkaError, brokerError } from '../kafka-error.ts';

export interface AdminOptions {
  /** All attempts; default is the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** For answers that describe what is: an error in them is a finding, and not a reason to ask again until it is gone. */
export const asItIs = { retryOn: (): boolean => false };

/** Some of several things went wrong: which, and what became of the others. */
export class ItemsFailedError extends KafkaError {
  /** By name. */
  readonly failures: Readonly<Record<string, KafkaError>>;
  readonly results: Readonly<Record<string, unknown>>;

  constructor(failures: Readonly<Record<string, KafkaError>>, results: Readonly<Record<string, unknown>>) {
    const all = Object.values(failures);
    const [first] = all;
    const others = all.length > 1 ? ` (and ${all.length - 1} more: see \`failures\`)` : '';
    super(first?.code ?? 'UNKNOWN_SERVER_ERROR', `${first?.message}${others}`, { cause: first });
    this.failures = failures;
    this.results = results;
  }
}

/** What a response says of one of the things. */
export interface ItemAnswer<T> {
  readonly name: string;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly result: T;
}

export interface ItemsOperation<T> {
  /** `Cannot create topic`: the name follows. */
  readonly what: string;
  readonly names: readonly string[];
  readonly ask: (names: readonly string[], left: AdminOptions) => Promise<readonly ItemAnswer<T>[]>;
}

/** The `ask` of an operation whose things may each have another broker. */
export function oneByOne<T>(
  ask: (name: string, left: AdminOptions) => Promise<readonly ItemAnswer<T>[]>,
): ItemsOperation<T>['ask'] {
  return async (names, left) => (await Promise.all(names.map((name) => ask(name, left)))).flat();
}

/** Rejects with ItemsFailedError unless all succeed. */
export async function forEachItem<T>(
  cluster: Cluster,
  { what, names, ask }: ItemsOperation<T>,
  options: AdminOptions,
): Promise<Record<string, T>> {
  const patience = cluster.retryDeadline(options);
  const results = new Map<string, T>();
  const failures = new Map<string, KafkaError>();
  let left = names;
  while (left.length > 0) {
    const answers = await ask(left, { timeoutMs: patience.remainingMs, signal: options.signal });
    const again: string[] = [];
    for (const name of left) {
      const answer = answers.find((one) => one.name === name);
      if (answer === undefined)
        failures.set(name, new KafkaError('PROTOCOL_ERROR', `${what} ${name}: no answer for it`));
      else if (answer.errorCode === 0) results.set(name, answer.result);
      else failures.set(name, brokerError(`${what} ${name}`, answer.errorCode, answer.errorMessage));
      if (answer !== undefined && isTransient(answer.errorCode)) again.push(name);
    }
    if (again.length === 0) break;
    patience.recordFailure(failures.get(again[0] ?? ''));
    if (!(await patience.backOff())) break;
    for (const name of again) failures.delete(name);
    left = again;
  }
  return outcomeOf(results, failures);
}

/** Asks for each thing by itself, all at once: all results by name, or ItemsFailedError. */
export async function eachAlone<Item, T>(
  items: Iterable<Item>,
  nameOf: (item: Item) => string,
  ask: (item: Item) => Promise<T>,
): Promise<Record<string, T>> {
  const results = new Map<string, T>();
  const failures = new Map<string, KafkaError>();
  const asked = Array.from(items, async (item) => {
    try {
      results.set(nameOf(item), await ask(item));
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      failures.set(nameOf(item), error);
    }
  });
  await Promise.all(asked);
  return outcomeOf(results, failures);
}

/** They are collected in maps: `__proto__` is a valid name, and no key that can be assigned to an object. */
function outcomeOf<T>(results: ReadonlyMap<string, T>, failures: ReadonlyMap<string, KafkaError>): Record<string, T> {
  if (failures.size > 0) throw new ItemsFailedError(Object.fromEntries(failures), Object.fromEntries(results));
  return Object.fromEntries(results);
}

/** For answers that are final: all results by name, or ItemsFailedError. */
export function resultsOf<T>(what: string, answers: readonly ItemAnswer<T>[]): Record<string, T> {
  const [failed, done] = [answers.filter(isFailure), answers.filter((answer) => !isFailure(answer))];
  const results = Object.fromEntries(done.map(({ name, result }) => [name, result]));
  if (failed.length === 0) return results;
  const failures = failed.map(({ name, errorCode, errorMessage }) => {
    return [name, brokerError(`${what} ${name}`, errorCode, errorMessage)] as const;
  });
  throw new ItemsFailedError(Object.fromEntries(failures), results);
}

const isFailure = ({ errorCode }: Pick<ItemAnswer<unknown>, 'errorCode'>): boolean => errorCode !== 0;

/** How long the controller may take: less than this side waits for it. */
export function brokerTimeout({ timeoutMs = 30_000 }: AdminOptions): number {
  return Math.min(30_000, Math.max(1, Math.floor(timeoutMs * 0.9)));
}
