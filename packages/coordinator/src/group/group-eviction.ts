/**
 * Evicts abandoned groups and offsets, longest idle first, while a broker has more of them than `max.state.bytes`
 * allows. The limits span all shards, so no shard can choose them alone.
 */
import { PeriodicTask, sumOf, type Millis, type NextRun, type World } from '@tidelog/base';
import type { Settings } from '@tidelog/config';
import type { GroupCore } from './core/group-core.ts';
import { evictingLimits } from './monitored-group-limits.ts';

export interface GroupEvictionDeps {
  readonly world: World;
  readonly settings: Settings;
  readonly cores: () => Iterable<GroupCore>;
  readonly evict: (groupId: string) => void;
}

const delayMs: Millis = 200;
const maxGroupsPerRun = 500;
/** An eviction frees this share of its limit in advance, so that the groups are not sorted for each new one. */
const spareShare = 0.002;

export class GroupEviction {
  readonly #task: PeriodicTask;

  constructor({ world, settings, cores, evict }: GroupEvictionDeps) {
    const run = (): NextRun => {
      const groupIds = planEviction([...cores()], settings);
      for (const groupId of groupIds) evict(groupId);
      return { delayMs: groupIds.length === 0 ? Infinity : delayMs };
    };
    this.#task = new PeriodicTask(world, { intervalMs: delayMs, run });
  }

  /** Call it when a limit has admitted new state. */
  onGrowth(): void {
    this.#task.startIfIdle(delayMs);
  }

  close(): void {
    this.#task.stop();
  }
}

/** Returns the IDs of the groups to evict next. */
export function planEviction(cores: readonly GroupCore[], settings: Settings): string[] {
  if (cores.every(({ abandoned }) => abandoned.size === 0)) return [];
  const excessOf = ({ kind, bytesOf }: (typeof evictingLimits)[keyof typeof evictingLimits]): number => {
    const max = settings.stateLimit(kind).max();
    const excess = sumOf(cores, bytesOf) - max;
    return excess > 0 ? excess + spareShare * max : 0;
  };
  let groupsExcess = excessOf(evictingLimits.groups);
  let offsetsExcess = excessOf(evictingLimits.offsets);
  if (groupsExcess === 0 && offsetsExcess === 0) return [];
  const candidates = cores.flatMap(({ abandoned }) => [...abandoned.values()]);
  const groupIds: string[] = [];
  for (const { groupId, bytes } of candidates.toSorted((a, b) => a.idleSince - b.idleSince)) {
    const helps = offsetsExcess > 0 || (groupsExcess > 0 && bytes.groups > 0);
    if (!helps) continue;
    groupIds.push(groupId);
    if (groupIds.length === maxGroupsPerRun) break;
    groupsExcess -= bytes.groups;
    offsetsExcess -= bytes.offsets;
  }
  return groupIds;
}
