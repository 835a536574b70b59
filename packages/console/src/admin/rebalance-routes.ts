/**
 * Admin API routes that preview, start and stop a broker rebalance. It runs the loop of `tidelog brokers rebalance` in
 * the console's worker, so it ends when this broker stops. Starting it again on any broker resumes it.
 */
import { KafkaError, type Kafka } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import {
  previewPlan,
  readClusterSnapshot,
  ReassignmentLoop,
  rebalanceGoal,
  type ReassignmentGoal,
} from '@tidelog/operations';
import { NewRebalance, PlanPreview, RebalanceView } from '@tidelog/operations/views';
import { clusterResource } from '@tidelog/security';
import type { FastifyInstance } from 'fastify';
import { sendProblem } from './replies.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';
import type { Viewer } from './viewer.ts';

const stallTimeoutMs = 300_000;
/** Planning blocks the worker, and takes seconds for larger clusters. */
const maxPartitions = 10_000;

export function addRebalanceRoutes(app: FastifyInstance, { kafka, viewerOf, limited }: AdminContext): void {
  let latest: Rebalance | undefined;
  app.addHook('onClose', async () => latest?.stop());
  app.get(
    '/rebalance/plan',
    describe({ summary: 'Preview a broker rebalance', needs: 'DESCRIBE CLUSTER', response: PlanPreview }),
    (request, reply) =>
      limited(reply, async () => {
        const { plan, snapshot } = await readPlan(kafka);
        const preview = await previewPlan(kafka.admin, plan, snapshot);
        const viewer = viewerOf(request);
        return {
          ...preview,
          warnings: preview.warnings.filter(({ topic }) =>
            viewer.may('DESCRIBE_CONFIGS', { type: 'TOPIC', name: topic }),
          ),
        };
      }),
  );
  app.get(
    '/rebalance',
    describe({
      summary: "Get the progress of this console's latest rebalance",
      needs: 'DESCRIBE CLUSTER',
      response: RebalanceView,
    }),
    (request): RebalanceView => latest?.viewFor(viewerOf(request)) ?? { state: 'none', moved: 0, left: 0, reasons: [] },
  );
  const alterCluster = { needs: 'ALTER CLUSTER', response: emptyResponse } as const;
  app.post<{ Body: NewRebalance }>(
    '/rebalance',
    describe({
      ...alterCluster,
      summary: 'Start a broker rebalance, replacing a running one',
      audit: 'body',
      body: NewRebalance,
    }),
    async (request, reply) => {
      const { throttle } = request.body;
      const viewer = viewerOf(request);
      const { goal, plan } = await readPlan(kafka);
      const topics = [...plan.moves, ...plan.inProgress].map(({ topic }) => topic);
      // Throttles are configuration, so setting and removing them takes the same permissions as with the CLI.
      const ownsThrottle = (name: string): boolean =>
        viewer.may('ALTER_CONFIGS', clusterResource) && viewer.may('ALTER_CONFIGS', { type: 'TOPIC', name });
      if (throttle !== undefined && !topics.every(ownsThrottle)) {
        const detail = 'A throttle requires the ALTER_CONFIGS permission on the cluster and on every reassigned topic.';
        return sendProblem(reply, { title: 'CLUSTER_AUTHORIZATION_FAILED', status: 403, detail });
      }
      latest?.stop();
      latest = new Rebalance(topics);
      void latest.run(kafka, { ...goal, ownsThrottle }, throttle);
      return {};
    },
  );
  app.delete(
    '/rebalance',
    describe({ ...alterCluster, summary: 'Stop the rebalance. Reassignments in progress continue' }),
    () => {
      latest?.stop();
      return {};
    },
  );
}

async function readPlan(kafka: Kafka) {
  const snapshot = await readClusterSnapshot(kafka);
  if (snapshot.partitions.length > maxPartitions) {
    const limit = `The console rebalances up to ${maxPartitions} partitions, not ${snapshot.partitions.length}`;
    throw new KafkaError('INVALID_REQUEST', `${limit}. Run "tidelog brokers rebalance" instead.`);
  }
  try {
    const goal = rebalanceGoal(snapshot);
    return { snapshot, goal, plan: goal.plan(snapshot, { isFirstRound: true }) };
  } catch (error) {
    throw new KafkaError('INVALID_REPLICA_ASSIGNMENT', `Cannot rebalance: ${errorMessage(error)}`);
  }
}

class Rebalance {
  readonly #topics: readonly string[];
  readonly #stopping = new AbortController();
  #view: RebalanceView;

  /** `topics` has the topic of each partition to reassign. */
  constructor(topics: readonly string[]) {
    this.#topics = [...new Set(topics)];
    this.#view = { state: 'running', moved: 0, left: topics.length, reasons: [] };
  }

  /** Never rejects: the view reports a failure. */
  async run(kafka: Kafka, goal: ReassignmentGoal, throttle: number | undefined): Promise<void> {
    const { signal } = this.#stopping;
    const onProgress = ({ moved, left, reasons }: Omit<RebalanceView, 'state'>): void => {
      this.#view = { state: 'running', moved, left, reasons };
    };
    try {
      const outcome = await new ReassignmentLoop(kafka, { goal, throttle, stallTimeoutMs, signal, onProgress }).run();
      const unfinished = signal.aborted ? 'stopped' : 'failed';
      this.#view = { ...outcome, state: outcome.left === 0 ? 'completed' : unfinished };
    } catch (error) {
      this.#view = { ...this.#view, state: 'failed', reasons: [errorMessage(error)] };
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  viewFor(viewer: Viewer): RebalanceView {
    const view = this.#view;
    if (view.reasons.length === 0 || this.#topics.every((topic) => viewer.canDescribe('TOPIC', topic))) return view;
    return { ...view, reasons: ['The details require the DESCRIBE permission on every reassigned topic.'] };
  }
}
