/** Moves replicas between the log directories of one broker (KIP-113), and waits for the moves to finish. */
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionName, type Admin, type LogDirDescription } from '@tidelog/client';
import { bytesText, isSamePath, sumOf } from '@tidelog/base';
import { cordonedKey } from '../drain/cordon.ts';
import type { PlannedMove } from './core/evacuation-plan.ts';

const rateKey = 'replica.alter.log.dirs.io.max.bytes.per.second';
const pollMs = { first: 50, max: 2000 };

export interface MoveOptions {
  readonly brokerId: number;
  /** The rate limit in bytes per second, for the duration of these moves. */
  readonly throttle: number | undefined;
  readonly onProgress: (line: string) => void;
}

export async function directoriesOf(admin: Admin, brokerId: number): Promise<readonly LogDirDescription[]> {
  return (await admin.describeLogDirs({ brokers: [brokerId] }))[brokerId] ?? [];
}

/**
 * Returns the directory with the path, ignoring a trailing slash. Throws if the broker has none, or if it is offline.
 */
export function directoryAt(directories: readonly LogDirDescription[], path: string): LogDirDescription {
  const found = directories.find((one) => isSamePath(one.path, path));
  if (found === undefined) {
    throw new Error(`unknown log directory ${path}: expected one of ${directories.map((one) => one.path).join(', ')}`);
  }
  if (found.error !== null) throw found.error;
  return found;
}

/** Adds the directory to the broker's cordoned.log.dirs, and waits until the broker has applied that. */
export async function cordonDirectory(admin: Admin, brokerId: number, path: string): Promise<void> {
  const resource = { broker: brokerId };
  const cordoned = (await admin.describeConfig(resource))[cordonedKey]?.value?.split(',').filter(Boolean) ?? [];
  if (cordoned.some((one) => one.trim() === '*' || isSamePath(one.trim(), path))) return;
  await setConfig(admin, brokerId, cordonedKey, [...cordoned, path].join(','));
}

/** Returns the moves that failed. Moves of replicas that were deleted or reassigned in the meantime are ignored. */
export async function moveReplicas(
  admin: Admin,
  moves: readonly PlannedMove[],
  options: MoveOptions,
): Promise<PlannedMove[]> {
  const { brokerId, throttle } = options;
  if (throttle !== undefined) await setConfig(admin, brokerId, rateKey, String(throttle));
  try {
    await admin.alterReplicaLogDirs(moves.map((move) => ({ ...move, brokerId })));
  } catch (error) {
    if (throttle !== undefined) await removeThrottle(admin, brokerId);
    throw error;
  }
  const failed = await awaitMoves(admin, moves, options);
  if (throttle !== undefined) await removeThrottle(admin, brokerId);
  return failed;
}

async function awaitMoves(
  admin: Admin,
  moves: readonly PlannedMove[],
  { brokerId, onProgress }: MoveOptions,
): Promise<PlannedMove[]> {
  for (let delayMs = pollMs.first; ; delayMs = Math.min(2 * delayMs, pollMs.max)) {
    const directories = await directoriesOf(admin, brokerId);
    const logs = directories.flatMap(({ path, replicas }) => replicas.map((replica) => ({ ...replica, path })));
    const byName = (isFuture: boolean) =>
      new Map(logs.filter((log) => log.isFuture === isFuture).map((log) => [partitionName(log), log]));
    const current = byName(false);
    const future = byName(true);
    const active = moves.map(partitionName).filter((name) => future.has(name));
    if (active.length === 0) {
      // The replicas of an offline directory are not listed.
      const hasOffline = directories.some(({ error }) => error !== null);
      return moves.filter((move) => {
        const path = current.get(partitionName(move))?.path;
        return path === undefined ? hasOffline : path !== move.path;
      });
    }
    const left = sumOf(active, (name) => (current.get(name)?.bytes ?? 0) - (future.get(name)?.bytes ?? 0));
    onProgress(
      `Waiting for ${active.length} of ${moves.length} replicas: ${bytesText(Math.max(0, left))} left to copy`,
    );
    await sleep(delayMs);
  }
}

/** Keeps the throttle if other moves are still running. */
async function removeThrottle(admin: Admin, brokerId: number): Promise<void> {
  const isInUse = (await directoriesOf(admin, brokerId)).some(({ replicas }) =>
    replicas.some(({ isFuture }) => isFuture),
  );
  if (!isInUse) await admin.incrementalAlterConfigs([{ resource: { broker: brokerId }, configs: { [rateKey]: null } }]);
}

async function setConfig(admin: Admin, brokerId: number, key: string, value: string): Promise<void> {
  const resource = { broker: brokerId };
  await admin.incrementalAlterConfigs([{ resource, configs: { [key]: value } }]);
  for (let attempt = 0; attempt < 600; attempt++) {
    const entry = (await admin.describeConfig(resource))[key];
    // Older Kafka releases hide the value of a throttle.
    if (entry?.value === value || entry?.isSensitive === true) return;
    await sleep(pollMs.first);
  }
  throw new Error(`broker ${brokerId} has not applied ${key}=${value}: check that it can reach the controller`);
}
