/** A simulated machine that runs one production node, which is both a broker and a controller. */
import { combinedNodeSettings, replicationSettings, toProperties } from '@tidelog/config';
import { silentLogger, type LogFields } from '@tidelog/base';
import { MetricsRegistry, TidelogNode, type NodeBroker } from '@tidelog/server';
import { createOwner, epochMs, Volume, type Owner } from '@tidelog/simulation/world';
import { brokerIds } from './core/settings.ts';
import type { ProcessState } from './core/view.ts';
import { brokerHost, type Simulation } from './simulation.ts';
import { brokerPort } from './wiretap.ts';

const clusterId = 'TidelogPlayground0000A';
const dataDirectory = '/data';

const settings = {
  ...replicationSettings(brokerIds.length),
  // A visitor should wait seconds for a rebalance or a cleanup, not minutes.
  'group.consumer.heartbeat.interval.ms': 1000,
  'group.consumer.min.heartbeat.interval.ms': 1000,
  'leader.imbalance.check.interval.seconds': 60,
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 1000,
  // The disks are in the tab's memory, so the internal logs must stay small.
  'log.roll.ms': 300_000,
  'log.segment.delete.delay.ms': 1000,
  'metadata.log.reserved.bytes': 0,
  'metadata.max.idle.interval.ms': 0,
  'offsets.topic.num.partitions': 1,
};

const addressOf = (nodeId: number) => ({ nodeId, host: brokerHost(nodeId), port: brokerPort, controllerPort: 9093 });

export class Machine {
  readonly id: number;
  readonly host: string;
  readonly volume: Volume;
  readonly #simulation: Simulation;
  #state: ProcessState = 'unpowered';
  #process: Owner;
  #node: TidelogNode | undefined;

  constructor(id: number, simulation: Simulation) {
    this.id = id;
    this.host = brokerHost(id);
    this.#simulation = simulation;
    this.#process = createOwner(id);
    this.volume = new Volume(dataDirectory, simulation.random.fork(), {
      defer: (delayMs, completion) => simulation.scheduler.after(delayMs, this.#process, 'disk', completion),
      wall: () => Math.floor(epochMs + simulation.now),
      stall() {},
      onOperation() {},
    });
    // The inspector reads the segment files, so no record may wait in a write buffer.
    this.volume.disk.mayReserve = false;
  }

  get state(): ProcessState {
    return this.#state;
  }

  /** Undefined unless the process is running. */
  get node(): TidelogNode | undefined {
    return this.#node;
  }

  get broker(): NodeBroker | undefined {
    return this.#node?.broker?.broker;
  }

  /** Resolves when the broker is ready. Never settles if the process ends first. */
  async start(): Promise<void> {
    this.#state = 'starting';
    this.#process = createOwner(this.id);
    this.#simulation.network.setPower(this.host, true);
    const identity = combinedNodeSettings(addressOf(this.id), brokerIds.map(addressOf), dataDirectory);
    const logError = (fields: LogFields, message: string): void => console.error(`${this.host}: ${message}`, fields);
    this.#node = await TidelogNode.start({
      world: this.#simulation.worldOf(this.host, this.#process, [this.volume]),
      texts: toProperties({ ...identity, ...settings }),
      clusterId,
      format: true,
      logger: { ...silentLogger, error: logError, open: () => Promise.resolve() },
      metrics: new MetricsRegistry(),
      // No fault of the playground may crash a node. Throw from a separate event, where the node cannot catch it.
      onFatal: (error) =>
        this.#simulation.scheduler.after(0, undefined, 'crash', () => {
          throw error;
        }),
    });
    this.#state = 'running';
  }

  /** Simulates SIGKILL. The page cache survives, and the kernel resets the connections. */
  kill(): void {
    this.#end('killed');
    this.volume.disk.killProcess();
  }

  /** Discards everything that was not synced to the disk. The connections fall silent. */
  cutPower(): void {
    this.#end('unpowered');
    this.#simulation.network.setPower(this.host, false);
    this.volume.losePower(this.#simulation.random.fork(), 0);
  }

  #end(state: 'killed' | 'unpowered'): void {
    this.#state = state;
    this.#node = undefined;
    this.#process.dead = true;
    this.#simulation.network.abandon(this.#process, state === 'killed');
  }
}
