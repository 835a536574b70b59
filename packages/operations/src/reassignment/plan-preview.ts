/** Describes the effect of a reassignment plan before it runs. */
import { partitionName, settle, type Admin } from '@tidelog/client';
import { counted, must } from '@tidelog/base';
import type { PlanPreview } from '../views/reassignments.ts';
import type { ClusterSnapshot } from './cluster-snapshot.ts';
import type { Assignment, PartitionState, ReassignmentPlan } from './core/reassignment-plan.ts';

export async function previewPlan(
  admin: Admin,
  { moves, inProgress }: ReassignmentPlan,
  snapshot: ClusterSnapshot,
): Promise<PlanPreview> {
  const { partitions, brokers, sizeOf } = snapshot;
  const targets = new Map(moves.map((move) => [partitionName(move), move]));
  const after = partitions.map((one) => targets.get(partitionName(one)) ?? one);
  return {
    partitions: moves.length,
    inProgress: inProgress.length,
    newReplicas: moves.reduce((sum, { adding }) => sum + adding.length, 0),
    bytes: moves.reduce((sum, move) => sum + move.adding.length * sizeOf(move), 0),
    brokers: brokers.map(({ id, rack }) => ({
      nodeId: id,
      rack,
      before: loadOf(id, partitions),
      after: loadOf(id, after),
    })),
    warnings: await minIsrWarnings(admin, moves, partitions),
  };
}

function loadOf(id: number, partitions: readonly Assignment[]): { replicas: number; leaders: number } {
  const own = partitions.filter(({ replicas }) => replicas.includes(id));
  return { replicas: own.length, leaders: own.filter(({ replicas }) => replicas[0] === id).length };
}

/** A leader caps `min.insync.replicas` at the replication factor. */
async function minIsrWarnings(
  admin: Admin,
  moves: readonly PartitionState[],
  current: readonly Assignment[],
): Promise<PlanPreview['warnings']> {
  const key = 'min.insync.replicas';
  const factors = new Map(current.map((one) => [partitionName(one), one.replicas.length]));
  const byTopic = Map.groupBy(moves, ({ topic }) => topic);
  const resources = Array.from(byTopic.keys(), (topic) => ({ topic }));
  const { results } = await settle(admin.describeConfigs(resources, { keys: [key] }));
  return results.flatMap(({ resource, entries }) => {
    const topic = 'topic' in resource ? resource.topic : '';
    const minIsr = Number(entries[key]?.value);
    for (const move of must(byTopic.get(topic))) {
      const [before, after] = [must(factors.get(partitionName(move))), move.replicas.length];
      if (after < minIsr && after < before) {
        return [
          {
            topic,
            message: `${topic} will acknowledge writes with ${counted(after, 'replica')} despite ${key}=${minIsr}.`,
          },
        ];
      }
      if (after === minIsr && after < before && after > 1) {
        const message = `${topic} will have no spare replica with ${key}=${minIsr}, so a restart blocks its writes.`;
        return [{ topic, message }];
      }
    }
    return [];
  });
}
