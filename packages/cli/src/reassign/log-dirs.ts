/** Applies the `log_dirs` of a reassignment file, which place replicas in specific log directories. */
import { partitionName, settle, type Admin, type KafkaError, type ReplicaLogDir } from '@tidelog/client';
import { isSamePath } from '@tidelog/base';
import type { PartitionEntry } from '../support/partitions-file.ts';

type Errors = Readonly<Record<string, KafkaError>>;

const keyOf = (replica: Omit<ReplicaLogDir, 'path'>): string => `${partitionName(replica)}-${replica.brokerId}`;

function requestedBy({ topic, partition, replicas, log_dirs: paths = [] }: PartitionEntry): ReplicaLogDir[] {
  return paths.flatMap((path, i) => (path === 'any' ? [] : [{ topic, partition, brokerId: replicas[i] ?? -1, path }]));
}

/** Starts the moves and returns the errors by partition name. It waits for replicas that are being added. */
export function startMoves(admin: Admin, entries: readonly PartitionEntry[]): Promise<Errors> {
  return alter(admin, entries.flatMap(requestedBy));
}

/** Cancels the moves by requesting each replica's current directory. Returns the names of the canceled partitions. */
export async function cancelMoves(admin: Admin, entries: readonly PartitionEntry[]): Promise<Set<string>> {
  const { current, future } = await locate(admin, entries);
  const moving = entries.flatMap(requestedBy).filter((one) => future.has(keyOf(one)));
  await admin.alterReplicaLogDirs(moving.map((one) => ({ ...one, path: current.get(keyOf(one)) ?? one.path })));
  return new Set(moving.map(partitionName));
}

/** Returns the state of each partition that has a replica outside its requested directory, by partition name. */
export async function unfinishedMoves(admin: Admin, entries: readonly PartitionEntry[]): Promise<Map<string, string>> {
  const { current, future } = await locate(admin, entries);
  const unfinished = entries.flatMap(requestedBy).flatMap((one): [string, string][] => {
    const path = current.get(keyOf(one));
    if (future.has(keyOf(one))) return [[partitionName(one), 'in progress']];
    if (path !== undefined && isSamePath(path, one.path)) return [];
    return [
      [
        partitionName(one),
        `the replica on broker ${one.brokerId} is ${path === undefined ? 'unavailable' : `in ${path}`}`,
      ],
    ];
  });
  return new Map(unfinished);
}

/** Adds the current directories to an assignment, so that a rollback restores them. */
export async function withLogDirs(admin: Admin, entries: readonly PartitionEntry[]): Promise<PartitionEntry[]> {
  const { current } = await locateOn(
    admin,
    entries.flatMap(({ replicas }) => replicas),
  );
  return entries.map((entry) => ({
    ...entry,
    log_dirs: entry.replicas.map((brokerId) => current.get(keyOf({ ...entry, brokerId })) ?? 'any'),
  }));
}

async function alter(admin: Admin, moves: readonly ReplicaLogDir[]): Promise<Errors> {
  const { failures } = await settle(admin.alterReplicaLogDirs(moves));
  return Object.fromEntries(
    moves.flatMap((one) => {
      const error = failures[keyOf(one)];
      return error === undefined ? [] : [[partitionName(one), error]];
    }),
  );
}

function locate(admin: Admin, entries: readonly PartitionEntry[]): ReturnType<typeof locateOn> {
  return locateOn(
    admin,
    entries.flatMap(requestedBy).map(({ brokerId }) => brokerId),
  );
}

/** Returns the directories of the current and future logs on the brokers that respond. */
async function locateOn(
  admin: Admin,
  brokers: readonly number[],
): Promise<Record<'current' | 'future', Map<string, string>>> {
  const found = { current: new Map<string, string>(), future: new Map<string, string>() };
  const { results } = await settle(admin.describeLogDirs({ brokers, retry: false }));
  for (const [id, directories] of Object.entries(results)) {
    for (const { path, replicas } of directories) {
      for (const one of replicas)
        found[one.isFuture ? 'future' : 'current'].set(keyOf({ ...one, brokerId: Number(id) }), path);
    }
  }
  return found;
}
