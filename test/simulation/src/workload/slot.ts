/**
 * Keeps one application running by starting a new process whenever the last one ends, and injects faults into those
 * processes. A process can crash, be paused or be partitioned from a broker. It can also be replaced while it is still
 * alive, which makes it a zombie.
 */
import type { Millis, SeededRandom } from '@tidelog/base';
import { KafkaError } from '@tidelog/client';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Application } from './application.ts';

export interface SlotOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly name: string;
  readonly nextNumber: () => number;
  /** The program that each process runs. The process exits when the program ends. */
  readonly program: (application: Application, incarnation: number) => Promise<void>;
}

const maxFaultMs: Millis = 20_000;
const longestRestartMs: Millis = 2000;

/** Thrown by a program to end its process. */
export class SimulatedCrash extends Error {}

/** Injects faults into the slots' processes at random times, until the returned function is called. */
export function injectApplicationFaults(
  cluster: SimCluster,
  random: SeededRandom,
  slots: readonly Slot[],
  meanMs: Millis,
): () => void {
  let isActive = true;
  const next = (): void => {
    cluster.scheduler.after(-Math.log(1 - random.next()) * meanMs, undefined, 'application', () => {
      if (!isActive) return;
      slots[random.below(slots.length)]?.injectFault();
      next();
    });
  };
  next();
  return () => void (isActive = false);
}

export class Slot {
  readonly name: string;
  readonly #options: SlotOptions;
  readonly #zombies: Application[] = [];
  #application: Application | undefined;
  #incarnations = 0;
  #isDone = false;

  constructor(options: SlotOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** True if the program has completed successfully. */
  get isDone(): boolean {
    return this.#isDone;
  }

  start(): void {
    if (this.#application !== undefined) return;
    const { cluster, random, name, nextNumber, program } = this.#options;
    const incarnation = ++this.#incarnations;
    const application = new Application({
      cluster,
      name: `${name}.${incarnation}`,
      random: random.fork(),
      number: nextNumber(),
    });
    this.#application = application;
    cluster.note(`${application.name} starts on ${application.hostName}`);
    application.run(
      () => program(application, incarnation),
      (error) => this.#onEnd(application, error),
    );
  }

  injectFault(): void {
    const { random } = this.#options;
    const application = this.#application;
    const draw = random.next();
    if (application === undefined) this.start();
    else if (application.isPaused) return;
    else if (draw < 0.35) this.#crash(application);
    else if (draw < 0.55) this.#pause(application);
    else if (draw < 0.75) this.#partitionFromBroker(application);
    else this.#replace(application);
  }

  /** Resumes or starts the process. Zombies are resumed too, and killed after a delay. */
  heal(): void {
    for (const zombie of this.#zombies) zombie.resume();
    this.#application?.resume();
    this.start();
    this.#options.cluster.scheduler.after(maxFaultMs, undefined, 'application', () => {
      for (const zombie of this.#zombies) zombie.kill({ announced: true });
    });
  }

  describe(): string {
    const application = this.#application;
    const liveState = application?.isPaused === true ? 'paused' : 'running';
    const state = application === undefined ? 'down' : liveState;
    const read = application?.member?.lag().map(({ topic, partition, lag }) => ` ${topic}-${partition} (lag ${lag})`);
    return `${this.name}.${this.#incarnations} ${this.#isDone ? 'done' : state}${read?.join('') ?? ''}`;
  }

  #crash(application: Application): void {
    const { random, cluster } = this.#options;
    const announced = random.next() < 0.7;
    cluster.note(`${application.name} crashes${announced ? '' : ' with its machine'}`);
    application.kill({ announced });
    this.#application = undefined;
  }

  #pause(application: Application): void {
    this.#options.cluster.note(`${application.name} is paused`);
    application.pause();
    this.#later(() => application.resume());
  }

  /** Starts a replacement while the current process is still alive, which makes that process a zombie. */
  #replace(application: Application): void {
    const { random, cluster } = this.#options;
    cluster.note(`${application.name} is presumed dead and replaced`);
    if (random.next() < 0.8) application.pause();
    this.#zombies.push(application);
    this.#application = undefined;
    this.start();
    this.#later(() => {
      if (application.isPaused) cluster.note(`${application.name} returns as a zombie`);
      application.resume();
    });
  }

  #partitionFromBroker({ name, hostName }: Application): void {
    const { cluster, random } = this.#options;
    const node = cluster.nodes[random.below(cluster.nodes.length)];
    if (node === undefined) return;
    const to = cluster.network.link(hostName, node.hostName);
    const from = cluster.network.link(node.hostName, hostName);
    const cuts = [[to], [from], [to, from]][random.below(3)] ?? [];
    cluster.note(`${name} is partitioned from node ${node.id}${cuts.length < 2 ? ', in one direction' : ''}`);
    for (const link of cuts) link.cut();
    this.#later(() => {
      for (const link of cuts) link.heal();
    });
  }

  /**
   * Runs the callback after a random delay. The callback runs even if fault injection has ended by then, so it must be
   * safe to call after the faults have healed.
   */
  #later(run: () => void): void {
    const { cluster, random } = this.#options;
    cluster.scheduler.after(maxFaultMs * random.next(), undefined, 'application', run);
  }

  #onEnd(application: Application, error: unknown): void {
    const { cluster, random } = this.#options;
    if (error !== undefined && !(error instanceof KafkaError || error instanceof SimulatedCrash)) throw error;
    cluster.note(`${application.name} exits: ${error === undefined ? 'done' : error.message}`);
    application.kill({ announced: true });
    if (application !== this.#application) return;
    this.#application = undefined;
    if (error === undefined) return void (this.#isDone = true);
    cluster.scheduler.after(longestRestartMs * random.next(), undefined, 'application', () => this.start());
  }
}
