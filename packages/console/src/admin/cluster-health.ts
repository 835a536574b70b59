/** Runs the health model for the console. It examines every broker as `tidelog doctor` does. */
import { Kafka, parseBrokers } from '@tidelog/client';
import { addressText, getOrCreate, silentLogger, type Millis, type World } from '@tidelog/base';
import type { ConnectionSecurity } from '@tidelog/net';
import {
  balancerSource,
  diagnose,
  examineCluster,
  finding,
  queryBalancer,
  queryBroker,
  redacted,
  type Address,
  type Examination,
  type Finding,
} from '@tidelog/operations';
import { clusterResource } from '@tidelog/security';
import type { Viewer } from './viewer.ts';

export interface ClusterHealthOptions {
  /** The address of this broker. */
  readonly bootstrap: string;
  readonly world: World;
  readonly security: ConnectionSecurity;
}

export interface Diagnosed {
  readonly examination: Examination;
  readonly findings: readonly Finding[];
}

/** A broker needs up to half of this time to probe a peer that does not respond. */
const requestTimeoutMs: Millis = 3000;

export class ClusterHealth {
  /**
   * A client only for DescribeQuorum and DescribeBalancer, which pages poll. Without an active controller, these
   * requests block their connection and would delay the console's other requests.
   */
  readonly quorumClient: Kafka;
  readonly #options: ClusterHealthOptions;
  /** One client per address. It never fetches metadata, so all of its requests go to that address. */
  readonly #clients = new Map<string, Kafka>();
  #inFlight: Promise<Diagnosed> | undefined;

  constructor(options: ClusterHealthOptions) {
    this.#options = options;
    this.quorumClient = this.#createClient(options.bootstrap);
  }

  /** Examines the cluster. Concurrent callers share one examination. */
  read(): Promise<Diagnosed> {
    return (this.#inFlight ??= this.#diagnose().finally(() => (this.#inFlight = undefined)));
  }

  close(): void {
    for (const { cluster } of [this.quorumClient, ...this.#clients.values()]) cluster.close();
  }

  async #diagnose(): Promise<Diagnosed> {
    const unused = new Set(this.#clients.keys());
    const probed = await examineCluster(parseBrokers(this.#options.bootstrap), (address) => {
      unused.delete(addressText(address));
      return queryBroker(this.#clientOf(address).cluster);
    });
    for (const address of unused) {
      this.#clients.get(address)?.cluster.close();
      this.#clients.delete(address);
    }
    const source = balancerSource(probed);
    const examination = { ...probed, balancer: source && (await queryBalancer(this.#clientOf(source).cluster)) };
    if (examination.clusterId !== undefined) return { examination, findings: diagnose(examination) };
    const problem = 'The state of the cluster is unknown, because the console cannot query its own broker.';
    return { examination, findings: [finding('unknown', problem), ...diagnose(examination)] };
  }

  #clientOf(address: Address): Kafka {
    const brokers = addressText(address);
    return getOrCreate(this.#clients, brokers, () => this.#createClient(brokers));
  }

  #createClient(brokers: string): Kafka {
    const { world, security } = this.#options;
    const times = { requestTimeoutMs, timeoutMs: 10_000 };
    return new Kafka({ ...times, brokers, world, security, clientId: 'tidelog-console', logger: silentLogger });
  }
}

/**
 * A user who could read the brokers' reports sees all findings. Other users see the findings about their groups and,
 * with DESCRIBE on the cluster, those about the cluster, in both cases without the names of other resources.
 */
export function visibleFindings(findings: readonly Finding[], viewer: Viewer): Finding[] {
  const seesCluster = viewer.may('DESCRIBE', clusterResource);
  if (seesCluster && viewer.may('DESCRIBE_CONFIGS', clusterResource)) return [...findings];
  const visible = findings
    .filter(({ group }) => (group === undefined ? seesCluster : viewer.canDescribe('GROUP', group)))
    .map((one) => ({ ...redacted(one), group: one.group }));
  // Hiding the findings must not make a broken cluster look healthy.
  if (seesCluster || !findings.some(({ severity }) => severity === 'error' || severity === 'unknown')) return visible;
  const remedy = 'Its findings require the Describe permission on the cluster.';
  return [finding('unknown', 'The state of the cluster is unknown.', { remedy }), ...visible];
}
