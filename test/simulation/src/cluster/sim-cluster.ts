/**
 * A cluster in virtual time: its nodes, network and log output. All invariant violations are reported here, and the
 * first one ends the run.
 */
import { shardFailureMessage } from '@tidelog/coordinator';
import { randomUuid, type LogFields, type SeededRandom } from '@tidelog/base';
import type { MemoryBucket } from '@tidelog/remote';
import { LossBudget } from '../faults/loss-budget.ts';
import { ClockWatch } from '../oracle/clock-watch.ts';
import { DeletedRecords } from '../oracle/deleted-records.ts';
import { describeCluster } from '../oracle/describe-cluster.ts';
import type { Exempt, Exemption } from '../oracle/exemptions.ts';
import { PartitionViews } from '../oracle/partition-views.ts';
import { deletionMessage } from '../oracle/replaced-logs.ts';
import { ReplicationWatch } from '../oracle/replication-watch.ts';
import { Scheduler, type Owner } from '../scheduler.ts';
import { SimObjectStore } from '../tiering/sim-object-store.ts';
import { Violation } from '../violation.ts';
import { SimNetwork } from '../world/sim-network.ts';
import type { Corruption } from './cluster-state.ts';
import {
  dedicatedControllerIdsOf,
  initialVotersOf,
  mountPointsOf,
  propertiesOf,
  type ClusterSettings,
} from './settings.ts';
import { SimNode, type NodeHost } from './sim-node.ts';

export interface LogLine {
  readonly time: number;
  /** The ID of the node that logged the line, or 0 for the simulator. */
  readonly node: number;
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

export interface SimClusterOptions {
  readonly random: SeededRandom;
  readonly settings: ClusterSettings;
  readonly onLine: (line: LogLine) => void;
  /** The content of the object store, if another cluster shares it. */
  readonly bucket?: MemoryBucket | undefined;
  /** Another cluster, whose scheduler and network this one shares. */
  readonly neighbor?: SimCluster | undefined;
}

const clusterId = 'c2ltdWxhdGlvbi1jbHVzdA';
/**
 * The width of the range of simulated clock rates, which is centered on 1. Good oscillators drift by parts per million
 * and bad ones by parts per thousand.
 */
const driftRange = 0.002;

export class SimCluster {
  readonly scheduler: Scheduler;
  readonly settings: ClusterSettings;
  readonly network: SimNetwork;
  /** Undefined in a run without tiering. */
  readonly objectStore: SimObjectStore | undefined;
  /** The brokers. */
  readonly nodes: readonly SimNode[];
  /** The brokers and the dedicated controllers. */
  readonly allNodes: readonly SimNode[];
  readonly replication: ReplicationWatch = new ReplicationWatch(this);
  readonly views: PartitionViews = new PartitionViews(this);
  readonly clocks: ClockWatch = new ClockWatch(this);
  readonly deletedRecords: DeletedRecords = new DeletedRecords(this);
  /** The number of times that the oracle applied each exemption. */
  readonly exemptions = new Map<Exemption, number>();
  readonly exempt: Exempt = (name) => void this.exemptions.set(name, (this.exemptions.get(name) ?? 0) + 1);
  readonly budget: LossBudget;
  /** The voters that lost their metadata disks before the latest quorum recovery. */
  emptiedVoters: readonly SimNode[] = [];
  /** Called whenever a node has finished starting. */
  onUp: (node: SimNode) => void = () => undefined;
  onStart: (node: SimNode) => void = () => undefined;
  /** Called when the operator removes a node's metadata log, which includes its epoch and vote. */
  onMetadataRemoved: (node: SimNode) => void = () => undefined;
  /** True once an incident has destroyed the last copy of some records. Until then, no transaction may hang. */
  hasLostRecords = false;
  /** A description of all nodes at the time of the violation. */
  violationState = '';
  readonly onLine: (line: LogLine) => void;
  readonly #logWatchers = new Set<(line: Omit<LogLine, 'time'>) => void>();
  #corruption: Corruption | undefined;
  #violation: Error | undefined;

  constructor({ random, settings, onLine, bucket, neighbor }: SimClusterOptions) {
    this.scheduler = neighbor?.scheduler ?? new Scheduler();
    this.settings = settings;
    this.onLine = onLine;
    this.budget = new LossBudget(this);
    this.network = neighbor?.network ?? new SimNetwork(this.scheduler, random.fork());
    this.objectStore = settings.tiering ? new SimObjectStore(this.scheduler, random.fork(), bucket) : undefined;
    this.scheduler.onError = (error, owner) => this.fail(error, owner);
    const host: NodeHost = {
      settings,
      scheduler: this.scheduler,
      network: this.network,
      objectStore: this.objectStore,
      clusterId: neighbor === undefined ? clusterId : randomUuid(random),
      log: (line) => this.#line(line),
      onFatal: (node, error) => this.#onFatal(node, error),
      fail: (violation) => this.fail(violation),
      onUp: (node) => {
        this.replication.onUp(node);
        this.onUp(node);
      },
      onStart: (node) => this.onStart(node),
      beforeRemoval: (node, volume, path) => this.deletedRecords.beforeRemoval(node, volume, path),
      onEnd: (node) => {
        this.replication.onEnd(node);
        this.views.onEnd(node);
        this.views.replacedLogs.onEnd(node);
        this.budget.onEnd(node);
      },
    };
    const initialVoters = initialVotersOf(settings, random);
    const brokerIds = Array.from({ length: settings.brokers }, (_, i) => i + 1);
    this.allNodes = [...brokerIds, ...dedicatedControllerIdsOf(settings)].map((id) => {
      return new SimNode({
        id,
        texts: propertiesOf(id, settings),
        initialVoters: initialVoters(id),
        mountPoints: mountPointsOf(settings),
        syncsPerDirectory: settings.syncsPerDirectory,
        random: random.fork(),
        wall: { offsetMs: (random.next() - 0.5) * 2000, drift: 1 + (random.next() - 0.5) * driftRange, clockReadMs: 0 },
        host,
      });
    });
    this.nodes = this.allNodes.slice(0, settings.brokers);
  }

  /** The first invariant violation or unexpected error, if any. */
  get violation(): Error | undefined {
    return this.#violation;
  }

  get corruption(): Corruption | undefined {
    if (this.#corruption?.isRepaired?.() === true) this.#corruption = undefined;
    return this.#corruption;
  }

  set corruption(corruption: Corruption | undefined) {
    this.#corruption = corruption;
  }

  get upNodes(): SimNode[] {
    return this.nodes.filter(({ state }) => state === 'up');
  }

  /** Returns all nodes on this node's host. Without the setting `hosts`, that is only the node itself. */
  hostOf({ hostId }: SimNode): SimNode[] {
    return this.allNodes.filter((node) => node.hostId === hostId);
  }

  /** Returns true and counts an exemption if a replica of this partition is corrupt. */
  toleratesFetchError(topic: string, partition: number): boolean {
    if (this.corruption?.directory.endsWith(`/${topic}-${partition}`) !== true) return false;
    this.exempt('fetch error during corruption');
    return true;
  }

  note(message: string, fields: LogFields = {}): void {
    this.#line({ node: 0, level: 'info', message, fields });
  }

  /** Passes every log line to `watcher` until the returned function is called. */
  watchLog(watcher: (line: Omit<LogLine, 'time'>) => void): () => void {
    this.#logWatchers.add(watcher);
    return () => void this.#logWatchers.delete(watcher);
  }

  /** Logs a client action. Printed only with --debug. */
  trace(message: string): void {
    this.#line({ node: 0, level: 'debug', message, fields: {} });
  }

  /** Records a violation or an unexpected error and ends the run. */
  fail(error: unknown, owner?: Owner): void {
    if (this.#violation !== undefined) return;
    const isNode = owner !== undefined && (owner.id < 100 || this.allNodes.some(({ id }) => id === owner.id));
    // A node that dies at a disk operation runs to the end of its event, with every further operation failing.
    if (owner?.dead === true && isNode && !(error instanceof Violation)) return;
    if (error instanceof Violation) this.#violation = error;
    else {
      const processName = owner && (isNode ? `node ${owner.id}` : `client ${owner.id - 100}`);
      const where = processName ?? 'the simulator';
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#violation = new Violation('uncaught error', `${where}: ${text}`);
    }
    this.violationState = describeCluster(this);
    this.note(`VIOLATION ${this.#violation.message}`);
  }

  /**
   * Runs until the condition holds, `withinMs` has passed or a violation occurs. Returns whether the condition holds.
   */
  async runUntil(condition: () => boolean, withinMs: number): Promise<boolean> {
    const deadline = this.scheduler.now + withinMs;
    await this.scheduler.run({ deadline, until: () => this.#violation !== undefined || condition() });
    return condition();
  }

  #onFatal(node: SimNode, error: Error): void {
    this.note(`node ${node.id} exits with a fatal error: ${error.message}`);
    if (node.activeDiskFaults > 0 || (node.isStarting && node.hasFullVolume)) {
      return this.exempt('failure during a disk fault');
    }
    const mayLag = !node.isVoter || this.emptiedVoters.includes(node);
    if (mayLag && error.message.includes('follows a quorum recovery')) {
      // Follow the instructions in the error message, as an operator would.
      node.beforeStart = ({ disk }, { metadataLogDir }) => {
        this.onMetadataRemoved(node);
        return disk.removeDirectoryAsync(`${metadataLogDir}/__cluster_metadata-0`);
      };
      return this.exempt('snapshot after a quorum recovery');
    }
    this.fail(new Violation('healthy node crashed', `node ${node.id}: ${error.stack ?? error.message}`));
  }

  #line(line: Omit<LogLine, 'time'>): void {
    this.onLine({ ...line, time: this.scheduler.now });
    for (const watcher of this.#logWatchers) watcher(line);
    if (line.message === shardFailureMessage) this.#onBrokenShard(line);
    if (line.message === deletionMessage) {
      this.views.poll();
      const violation = this.views.replacedLogs.check(line.node, line.fields, this.exempt);
      if (violation !== undefined) this.fail(violation);
    }
    if (line.message === 'ended a hanging transaction') {
      if (this.hasLostRecords) this.exempt('hanging transaction after a loss');
      else this.fail(new Violation('last stable offset stuck', `a transaction hung: ${JSON.stringify(line.fields)}`));
    }
    if (line.fields['event'] === 'records-expired' && 'log' in line.fields) {
      const node = this.nodes.find(({ id }) => id === line.node);
      if (node !== undefined) this.deletedRecords.onRetention(node, String(line.fields['log']));
    }
  }

  /**
   * Reports a violation when a coordinator's state machine for one partition (a shard) fails without a disk fault to
   * explain it. The other checks could miss such a bug, because the broker reloads the partition and clients may never
   * see an error.
   */
  #onBrokenShard({ node: id, fields }: Omit<LogLine, 'time'>): void {
    const node = this.nodes.find((each) => each.id === id);
    const hasDiskFault =
      node === undefined || node.activeDiskFaults > 0 || node.hasFullVolume || this.corruption?.node === node;
    if (hasDiskFault) this.exempt('failure during a disk fault');
    else this.fail(new Violation('coordinator shard failed', `node ${id}: ${JSON.stringify(fields)}`));
  }
}
