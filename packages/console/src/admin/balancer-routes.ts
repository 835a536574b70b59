/** Admin API routes that describe the balancer, preview and request a rebalance, and cancel the balancer's requests. */
import type { Cluster } from '@tidelog/client';
import { alterBalancer, describeBalancer, previewBalancer, type Visibility } from '@tidelog/operations';
import { BalancerView, PlanPreview, type BalancerWait } from '@tidelog/operations/views';
import type { FastifyInstance } from 'fastify';
import { requestsFact } from '../core/conditions.ts';
import { checkExpected } from './conditions.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

export function addBalancerRoutes(app: FastifyInstance, { kafka, health, viewerOf, limited }: AdminContext): void {
  const { cluster } = kafka;
  app.get(
    '/balancer',
    describe({
      summary: "Get the balancer's requests, remaining work and waits",
      needs: 'DESCRIBE CLUSTER',
      response: BalancerView,
    }),
    (request) => readBalancer(health.quorumClient.cluster, viewerOf(request)),
  );
  app.get(
    '/rebalance/plan',
    describe({ summary: 'Preview a broker rebalance', needs: 'DESCRIBE CLUSTER', response: PlanPreview }),
    (request, reply) =>
      limited(reply, async (): Promise<PlanPreview> => {
        const { moves: _, waits, ...preview } = await previewBalancer(cluster, { rebalance: true });
        await cluster.metadata.refreshAll();
        const leaders = [...cluster.metadata.image.topics.values()].flatMap((topic) =>
          topic.partitions.map(({ leaderId }) => leaderId),
        );
        const led = Map.groupBy(leaders, (id) => id);
        const brokers = preview.brokers.map((one) => ({ ...one, leading: led.get(one.nodeId)?.length ?? 0 }));
        return { ...preview, brokers, waits: visibleWaits(waits, viewerOf(request)) };
      }),
  );
  const alterCluster = { needs: 'ALTER CLUSTER', response: emptyResponse } as const;
  app.post(
    '/rebalance',
    describe({ ...alterCluster, summary: 'Request a broker rebalance', conditions: 'partitions' }),
    async (request) => {
      await checkExpected(request, 'The plan', async () => ({
        partitions: (await previewBalancer(cluster, { rebalance: true })).partitions,
      }));
      await alterBalancer(cluster, { rebalance: true });
      return {};
    },
  );
  app.delete(
    '/balancer/requests',
    describe({
      ...alterCluster,
      summary: 'Cancel all drains, rebalances and replication factor changes',
      conditions: 'requests',
    }),
    async (request) => {
      await checkExpected(request, 'The balancer', async () => ({
        requests: requestsFact(await readBalancer(cluster, viewerOf(request))),
      }));
      await alterBalancer(cluster, { cancelAll: true });
      return {};
    },
  );
}

async function readBalancer(cluster: Cluster, viewer: Visibility): Promise<BalancerView> {
  const { moves: _, replicationFactors, waits, ...view } = await describeBalancer(cluster);
  return { ...view, replicationFactors: visible(replicationFactors, viewer), waits: visibleWaits(waits, viewer) };
}

function visible<T extends { readonly topic: string }>(items: readonly T[], viewer: Visibility): T[] {
  return items.filter(({ topic }) => viewer.canDescribe('TOPIC', topic));
}

/** The message and the command of a wait name no topic. */
function visibleWaits(waits: readonly BalancerWait[], viewer: Visibility): BalancerWait[] {
  return waits.map((wait) => ({ ...wait, partitions: visible(wait.partitions, viewer) }));
}
