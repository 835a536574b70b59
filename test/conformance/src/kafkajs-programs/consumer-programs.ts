/**
 * Generates consumer programs. A program without faults has one result, whatever the timing. It leaves out the
 * combinations for which docs/develop/kafkajs-reference.md lists a difference.
 */
import { must, type Random } from '@tidelog/base';
import type { ConsumerRunConfig } from '@tidelog/kafkajs';
import { offsetsOf, topicNames, type TopicName } from './topics.ts';

/** A call in a handler. `offset` is the offset of a message, and `index` selects a message of the current batch. */
export type Call =
  | { readonly call: 'resolveInBatch'; readonly index: number }
  | { readonly call: 'resolveOffset' | 'commitOffsets'; readonly offset: number }
  | { readonly call: 'commitTransaction' | 'abortTransaction'; readonly offset: number }
  | { readonly call: 'resolveNothing' | 'heartbeat' | 'commitInvalid' | 'readCommitted' }
  | { readonly call: 'commitIfNecessary' | 'commitUncommitted' }
  | { readonly call: 'join' | 'expel' }
  | { readonly call: 'disconnect'; readonly api: string; readonly when: 'before' | 'after' };

/** How a handler ends. After `pause`, a timer resolves `lateOffset` and resumes the partition. */
type Ending =
  | { readonly end: 'return' | 'throw' | 'crash' | 'stop' }
  | { readonly end: 'seek' | 'seekAndThrow'; readonly offset: number }
  | { readonly end: 'pause'; readonly lateOffset: number | undefined };

export type Step = Ending & { readonly calls: readonly Call[] };

export interface ConsumerProgram {
  readonly topic: TopicName;
  readonly handler: 'eachMessage' | 'eachBatch';
  readonly config: ConsumerRunConfig;
  /** True if the result depends on timing, because of a second member or a lost connection. */
  readonly hasFaults: boolean;
  /** What each partition's handler does in its first calls. The later calls resolve all messages. */
  readonly steps: readonly Step[];
  /** An offset to commit when all messages are processed. */
  readonly lastCommit: number | undefined;
  readonly shutdown: 'stop' | 'disconnect';
}

export const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)] as T;
const times = <T>(count: number, create: () => T): T[] => Array.from({ length: count }, create);

export function consumerProgram(random: Random): ConsumerProgram {
  const topic = pick(random, topicNames);
  const handler = pick(random, ['eachMessage', 'eachBatch', 'eachBatch'] as const);
  const config = {
    autoCommit: pick(random, [true, true, false]),
    autoCommitThreshold: pick(random, [null, null, 0, 1, 1, 3]),
    autoCommitInterval: pick(random, [null, null, null, 0, 3_600_000]),
    eachBatchAutoResolve: pick(random, [true, false, false]),
    partitionsConsumedConcurrently: pick(random, [1, 2]),
  };
  const hasFaults = random.below(5) === 0;
  const offset = (): number => pick(random, offsetsOf(topic, 0));
  const usesTransactions = (hasFaults || !config.autoCommit) && random.below(2) === 0;
  const setting = { random, topic, handler, hasFaults, usesTransactions, offset };
  // The commit after a batch overlaps with the next batch, and a periodic commit restarts the count of a threshold.
  let mayRead = !hasFaults && topic !== 'pair' && (handler === 'eachBatch' || config.autoCommitThreshold !== 3);
  const steps = times(1 + random.below(5), (): Step => {
    const calls = times(random.below(handler === 'eachBatch' ? 5 : 2), () => callOf(setting));
    if (mayRead) calls.push({ call: 'readCommitted' });
    const ending = endingOf(setting);
    mayRead &&= handler === 'eachMessage' && ending.end === 'return';
    return { calls, ...ending };
  });
  const lastCommit = pick(random, [undefined, undefined, offset()]);
  return { topic, handler, config, hasFaults, steps, lastCommit, shutdown: pick(random, ['stop', 'disconnect']) };
}

interface Setting extends Pick<ConsumerProgram, 'topic' | 'handler' | 'hasFaults'> {
  readonly random: Random;
  readonly usesTransactions: boolean;
  readonly offset: () => number;
}

function callOf({ random, handler, hasFaults, usesTransactions, offset }: Setting): Call {
  const calls: Call[] = [{ call: 'heartbeat' }, { call: 'commitInvalid' }];
  if (usesTransactions)
    calls.push({ call: 'commitTransaction', offset: offset() }, { call: 'abortTransaction', offset: offset() });
  else calls.push({ call: 'commitOffsets', offset: offset() });
  if (handler === 'eachBatch') {
    calls.push({ call: 'resolveOffset', offset: offset() }, { call: 'resolveNothing' });
    calls.push(...times(5, (): Call => ({ call: 'resolveInBatch', index: random.below(8) })));
    if (!usesTransactions)
      calls.push({ call: 'commitIfNecessary' }, { call: 'commitIfNecessary' }, { call: 'commitUncommitted' });
  }
  const api = pick(random, ['Fetch', 'OffsetCommit', 'Heartbeat']);
  const when = pick(random, ['before', 'after'] as const);
  const faults: Call[] = [{ call: 'join' }, { call: 'join' }, { call: 'expel' }, { call: 'disconnect', api, when }];
  return must(pick(random, hasFaults && random.below(3) === 0 ? faults : calls));
}

function endingOf({ random, topic, handler, hasFaults, offset }: Setting): Ending {
  const earliest = -2;
  const endings: Ending[] = [
    ...times(handler === 'eachMessage' ? 10 : 4, (): Ending => ({ end: 'return' })),
    { end: 'throw' },
    { end: 'throw' },
    { end: pick(random, ['seek', 'seek', 'seekAndThrow']), offset: pick(random, [offset(), offset(), earliest]) },
    { end: 'pause', lateOffset: undefined },
  ];
  if (handler === 'eachBatch') endings.push({ end: 'pause', lateOffset: offset() });
  // How far the other partition has come by then depends on timing.
  if (topic !== 'pair' || hasFaults) endings.push({ end: pick(random, ['stop', 'stop', 'crash']) });
  return pick(random, endings);
}
