/**
 * Runs `tidelog mirror` between simulated clusters that share one scheduler and one network.
 *
 *   migration: copy under faults ─▶ heal ─▶ check ─▶ cutover ─▶ check, verify ─▶ sometimes the same on the way back
 *   merge:     one or two sites copy under faults, while the target has its own writer ─▶ heal ─▶ check
 */
import { must, SeededRandom, sumOf, type Millis } from '@tidelog/base';
import { offsetGapsFeature } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { RunOptions, RunResult } from '../run-seed.ts';
import { Violation } from '../violation.ts';
import { ClientProcess } from './client-process.ts';
import { CopyHistory, type StoredRecord } from './copy-history.ts';
import { MirrorRun } from './mirror-run.ts';
import { createClusters, pickScenario, type Scenario } from './scenario.ts';
import { allTopics, SourceWorkload } from './source-workload.ts';

export interface MirrorSeedOptions extends Pick<RunOptions, 'seed' | 'faultMs' | 'mutation' | 'onLine'> {
  /** Overrides choices of the seed. */
  readonly scenario?: Partial<Scenario>;
}

interface Simulation {
  readonly scenario: Scenario;
  readonly sources: readonly SimCluster[];
  readonly target: SimCluster;
  readonly random: SeededRandom;
  readonly faultMs: Millis;
  readonly injected: Map<string, number>;
  readonly histories: CopyHistory[];
}

export const mirrorFaultMs: Millis = 12_000;
const endWithinMs: Millis = 200_000;

export async function runMirrorSeed(options: MirrorSeedOptions): Promise<RunResult> {
  const { seed, faultMs = mirrorFaultMs, mutation, onLine = () => undefined } = options;
  const startedAt = performance.now();
  const random = new SeededRandom(seed);
  const scenario = { ...pickScenario(random.fork()), ...options.scenario };
  const { sources, target } = createClusters(scenario, random.fork(), onLine);
  const simulation: Simulation = { scenario, sources, target, random, faultMs, injected: new Map(), histories: [] };
  const clusters = [target, ...sources];
  const { scheduler } = target;
  const failed = () => clusters.find(({ violation }) => violation !== undefined);
  const fail = (error: unknown): void => target.fail(error);
  const undo = mutation?.apply(target);
  process.on('unhandledRejection', fail);
  try {
    target.note('scenario', scenario);
    const nodes = clusters.flatMap((cluster) => cluster.nodes);
    for (const node of nodes) node.start();
    await target.runUntil(() => nodes.every(({ state }) => state === 'up'), endWithinMs);
    let hasEnded = false;
    (scenario.merge ? merge : migrate)(simulation).then(() => (hasEnded = true), fail);
    if (!(await target.runUntil(() => hasEnded || failed() !== undefined, 2 * faultMs + endWithinMs)))
      fail(new Violation('liveness', 'an operation of the workload or a command has not ended'));
  } finally {
    process.off('unhandledRejection', fail);
    undo?.();
  }
  const { violation, violationState, exemptions, settings, views } = failed() ?? target;
  return {
    seed,
    violation,
    state: `  ${JSON.stringify(scenario)}\n${violationState}`,
    injected: simulation.injected,
    exemptions,
    settings,
    traceHash: scheduler.traceHash,
    virtualMs: scheduler.now,
    realMs: performance.now() - startedAt,
    events: scheduler.events,
    acknowledged: sumOf(simulation.histories, ({ count }) => count),
    elections: views.elections,
    availability: undefined,
  };
}

function createRun(simulation: Simulation, source: SimCluster, inherited: readonly StoredRecord[] = []): MirrorRun {
  const { scenario, target, random, injected, histories } = simulation;
  const history = new CopyHistory(source.settings.hostPrefix, scenario, inherited);
  histories.push(history);
  return new MirrorRun({ scenario, source, target, history, random: random.fork() }, injected);
}

async function migrate(simulation: Simulation): Promise<void> {
  const { scenario, sources, target, faultMs } = simulation;
  const source = must(sources[0]);
  if (!scenario.sourceHasGaps) await disableGaps(source, simulation);
  if (!scenario.targetHasGaps) await disableGaps(target, simulation);
  const forth = createRun(simulation, source);
  await forth.workload.prepare([]);
  await forth.copy(faultMs);
  await forth.finish();
  const copies = await forth.cutOver();
  if (!scenario.returns) return;
  target.note('the way back begins');
  // Offsets that the migration has changed stay different.
  const reversed = { ...scenario, recordAgeMs: 0, targetHasGaps: scenario.sourceHasGaps && scenario.targetHasGaps };
  const back = createRun({ ...simulation, target: source, scenario: reversed }, target, copies);
  await back.workload.skipDeletedRecords();
  await back.workload.prepare(forth.workload.topics);
  await back.copy(faultMs / 2);
  await back.finish();
  await back.cutOver();
}

async function disableGaps(cluster: SimCluster, { random }: Simulation): Promise<void> {
  const operator = new ClientProcess(cluster, 'operator', random.fork());
  await operator.connect(cluster).admin.updateFeatures({ [offsetGapsFeature]: 0 }, { downgrade: 'unsafe' });
  // Every broker must report the new level before the mirror starts.
  await operator.sleep(1000);
  operator.kill();
}

async function merge(simulation: Simulation): Promise<void> {
  const { scenario, sources, target, random, faultMs } = simulation;
  const local = new ClientProcess(target, 'writer', random.fork());
  const kafka = local.connect(target);
  const topics = allTopics.map(
    (topic) => [topic, { partitions: 1 + random.below(topic === 'events' ? 3 : 1) }] as const,
  );
  await kafka.admin.createTopics(Object.fromEntries(topics));
  const history = new CopyHistory(target.settings.hostPrefix, scenario, []);
  const writer = new SourceWorkload(kafka, history, { ...scenario, recordAgeMs: 0 }, random.fork());
  await writer.prepare(allTopics);
  const write = async (): Promise<void> => {
    for (const endsAt = target.scheduler.now + faultMs; target.scheduler.now < endsAt; await writer.write())
      await local.sleep(600 * random.next());
  };
  const sites = sources.map((source) => createRun(simulation, source));
  await Promise.all(sites.map(({ workload }) => workload.prepare([])));
  await Promise.all([write(), ...sites.map((site) => site.copy(faultMs))]);
  await Promise.all(sites.map((site) => site.finish()));
}
