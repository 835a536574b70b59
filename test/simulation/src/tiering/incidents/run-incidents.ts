/**
 * Runs a series of incidents on one bucket. Each starts from the cluster that the previous recovery has left.
 *
 *   load ─▶ incident ─▶ recovery ─▶ compare the content with the guarantee ─▶ verify the backup ─▶ load ─▶ ...
 */
import { must, SeededRandom } from '@tidelog/base';
import { verifyBackup } from '@tidelog/remote';
import { pickSettings, withoutOptionalFeatures, type ClusterSettings } from '../../cluster/settings.ts';
import { pick } from '../../faults/fault.ts';
import type { RunOptions, RunResult } from '../../run-seed.ts';
import { Violation } from '../../violation.ts';
import { incidents, type IncidentName } from './incidents.ts';
import { coordinatorCount, partitions, topics } from './records.ts';
import { Site } from './site.ts';

export interface IncidentOptions extends Pick<RunOptions, 'seed' | 'settings' | 'mutation' | 'onLine'> {
  /** By default the seed chooses three incidents. */
  readonly names?: readonly IncidentName[];
}

const incidentNames = Object.keys(incidents) as IncidentName[];

export async function runIncidents(options: IncidentOptions): Promise<RunResult> {
  const { seed, mutation, onLine = () => undefined } = options;
  const startedAt = performance.now();
  const random = new SeededRandom(seed);
  const settings = { ...pickIncidentSettings(random.fork(), options.settings?.brokers), ...options.settings };
  const names = options.names ?? Array.from({ length: 3 }, () => must(pick(random, incidentNames)));
  const site = new Site(random, settings, onLine);
  const injected = new Map<string, number>();
  const undo = mutation?.apply(site.production);
  const fail = (error: unknown): void => site.production.fail(error);
  process.on('unhandledRejection', fail);
  try {
    await startSite(site);
    for (const name of names) {
      injected.set(name, (injected.get(name) ?? 0) + 1);
      await runIncident(site, name);
    }
  } catch (error) {
    fail(error);
  } finally {
    process.off('unhandledRejection', fail);
    undo?.();
  }
  const {
    violation,
    violationState: state,
    scheduler,
    exemptions,
    views,
  } = site.clusters.find((one) => one.violation && one !== site.production) ?? site.production;
  return {
    seed,
    violation,
    state,
    injected,
    exemptions,
    settings,
    traceHash: scheduler.traceHash,
    virtualMs: site.now,
    realMs: performance.now() - startedAt,
    events: site.clusters.reduce((sum, cluster) => sum + cluster.scheduler.events, 0),
    acknowledged: site.records.count,
    elections: views.elections,
    availability: undefined,
  };
}

export function pickIncidentSettings(random: SeededRandom, size?: number): ClusterSettings {
  const picked = pickSettings(random);
  const brokers = random.next() < 0.25 ? 1 : 3;
  return {
    ...picked,
    ...withoutOptionalFeatures,
    brokers,
    replicationFactor: 1 + random.below(brokers),
    separateMetadataVolume: true,
    transactions: 'new',
    tiering: true,
    localRetentionBytes: random.next() < 0.5 ? 1 : 1_000_000,
    overrides: {
      ...picked.overrides,
      'remote.tail.interval.ms': '1000',
      'remote.history.ms': '40000',
      'transaction.state.log.num.partitions': String(coordinatorCount),
      'transaction.state.log.replication.factor': String(Math.min(brokers, size ?? brokers)),
    },
  };
}

export async function startSite(site: Site): Promise<void> {
  const { nodes, settings } = site.production;
  for (const node of nodes) node.start();
  await site.until('the cluster starts', () => nodes.every(({ state }) => state === 'up'));
  await site.awaitBackup();
  if (settings.transactions === 'old') {
    await site.run('KIP-890 is disabled', ({ admin }) =>
      admin.updateFeatures({ 'transaction.version': 1 }, { downgrade: 'safe' }),
    );
  }
  const definitions = topics.map((topic) => {
    const config = { 'cleanup.policy': topic === 'state' ? 'compact' : 'delete', 'min.insync.replicas': 2 };
    return [topic, { partitions: partitions.length, replicationFactor: settings.replicationFactor, config }] as const;
  });
  await site.run('the topics are created', ({ admin }) => admin.createTopics(Object.fromEntries(definitions)));
  await site.awaitBackup();
}

/** Starts one node with a healthy bucket and the default upload intervals. */
export async function startSingleNode(settings: Record<string, string> = {}): Promise<Site> {
  const random = new SeededRandom(1);
  const overrides = {
    'remote.tail.interval.ms': '5000',
    'remote.segment.max.age.ms': '3600000',
    'transaction.state.log.replication.factor': '1',
    ...settings,
  };
  const picked = { ...pickIncidentSettings(random), brokers: 1, replicationFactor: 1, overrides };
  const site = new Site(random, picked, () => undefined);
  must(site.production.objectStore).heal();
  await startSite(site);
  return site;
}

async function runIncident(site: Site, name: IncidentName): Promise<void> {
  const { records, random, bucket } = site;
  site.startLoad();
  await site.until('the cluster acknowledges records', () => records.hasProgress);
  await site.awaitBackup();
  await site.sleep(10_000 * random.next() ** 2);
  site.production.note(`incident: ${name}`);
  const guarantee = await incidents[name](site);
  site.stopLoad();
  const content = await site.read();
  records.check(content, guarantee);
  records.continueFrom(content);
  await site.awaitBackup();
  const [damage] = must(await verifyBackup(bucket, { checksums: true })).damage;
  if (damage !== undefined) throw new Violation('referenced object missing', `${damage.key}: ${damage.problem}`);
}
