/** Builds the inputs of the download's decisions. By default, the log and its backup both have the offsets 0 to 9. */
import { defaultLogConfig, type LogConfig, type LostRange, type PartitionLog } from '@tidelog/log';
import { initialRemotePointer } from '@tidelog/metadata';
import { entryAt, type CheckpointEntry } from '@tidelog/remote';
import type { LogFacts } from '../core/download-plan.ts';

type LossPlan = ReturnType<PartitionLog['losses']['plan']>;

export interface GivenLog extends Partial<Omit<LogFacts, 'config' | 'tier' | 'losses'>> {
  readonly config?: Partial<LogConfig>;
  readonly tier?: Partial<LogFacts['tier']>;
  readonly plan?: (...args: Parameters<LogFacts['losses']['plan']>) => Partial<LossPlan>;
  readonly lost?: Partial<Record<string, LostRange>>;
}

/** The offsets below 4 are in uploaded segments. */
export const pointer = { ...initialRemotePointer, endOffset: 4, lastEpoch: 1 };

export function logOf({ config, tier, plan, lost, ...facts }: GivenLog = {}): LogFacts {
  const intact: LossPlan = { reads: { kind: 'serve' }, uploads: 'continue', election: 'lead', oldFiles: 'delete' };
  return {
    topic: 'orders',
    topicId: 'id',
    partition: 0,
    config: { ...defaultLogConfig, remoteStorageEnable: true, ...config },
    logStartOffset: 0,
    localLogStartOffset: 0,
    logEndOffset: 10,
    nextOffset: facts.logEndOffset ?? 10,
    latestEpoch: 1,
    epochAt: () => 1,
    corruption: undefined,
    producers: { describe: () => [] },
    losses: { plan: (copies) => ({ ...intact, ...plan?.(copies) }), range: (kind) => lost?.[kind] },
    tier: {
      remote: pointer,
      markers: { lostEnd: false, partialDownload: false },
      compareWithRemote: () => 'complete',
      divergesAt: () => false,
      ...tier,
    },
    ...facts,
  };
}

export function entryOf(changes: Partial<CheckpointEntry> = {}): CheckpointEntry {
  const tails = { runs: [{}] as unknown as CheckpointEntry['runs'], epochs: [{ epoch: 1, startOffset: 0 }] };
  return { ...entryAt({ topicId: 'id', partition: 0 }, pointer), endOffset: 10, ...tails, ...changes };
}
