/**
 * A place for one application process after another, and what happens to them: a process crashes, is paused, is cut off
 * from a broker, or is taken for dead and replaced, and comes back as a zombie that goes on as who it was.
 */
import type { Millis, SeededRandom } from '@tidelog/core';
import { KafkaError } from '@tidelog/client';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Violation } from '../violation.ts';
import { Application } from './application.ts';

export interface PlaceOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly name: string;
  readonly nextNumber: () => number;
  /** What a process does; it ends when that does. */
  readonly program: (application: Application, life: number) => Promise<void>;
}

const longestAwayMs: Millis = 20_000;
const longestRestartMs: Millis = 2000;

export class Place {
  readonly name: string;
  readonly #options: PlaceOptions;
  readonly #zombies: Application[] = [];
  #application: Application | undefined;
  #lives = 0;
  #isDone = false;

  constructor(options: PlaceOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** Its program has come to its end by itself. */
  get isDone(): boolean {
    return this.#isDone;
  }

  start(): void {
    if (this.#application !== undefined) return;
    const { cluster, random, name, nextNumber, program } = this.#options;
    const life = ++this.#lives;
    const application = new Application({
      cluster,
      name: `${name}.${life}`,
      random: random.fork(),
      number: nextNumber(),
    });
    this.#application = application;
    cluster.note(`${application.name} starts on ${application.hostName}`);
    application.run(
      () => program(application, life),
      (error) => this.#onEnd(application, error),
    );
  }

  trouble(): void {
    const { random } = this.#options;
    const application = this.#application;
    const dice = random.next();
    if (application === undefined) this.start();
    else if (application.isPaused) return;
    else if (dice < 0.35) this.#crash(application);
    else if (dice < 0.55) this.#pause(application);
    else if (dice < 0.75) this.#cutOff(application);
    else this.#replace(application);
  }

  /** No more trouble: the process goes on or starts, and zombies have had their time. */
  heal(): void {
    for (const zombie of this.#zombies) zombie.resume();
    this.#application?.resume();
    this.start();
    this.#options.cluster.scheduler.after(longestAwayMs, undefined, 'application', () => {
      for (const zombie of this.#zombies) zombie.kill({ announced: true });
    });
  }

  describe(): string {
    const application = this.#application;
    const state = application === undefined ? 'nobody' : application.isPaused ? 'paused' : 'running';
    const read = application?.member
      ?.lag()
      .map(({ topic, partition, lag }) => ` ${topic}-${partition} (${lag} behind)`);
    return `${this.name}.${this.#lives} ${this.#isDone ? 'done' : state}${read?.join('') ?? ''}`;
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

  /** The next process is there before this one is gone, or knows that it should be. */
  #replace(application: Application): void {
    const { random, cluster } = this.#options;
    cluster.note(`${application.name} is taken for dead`);
    if (random.next() < 0.8) application.pause();
    this.#zombies.push(application);
    this.#application = undefined;
    this.start();
    this.#later(() => {
      if (application.isPaused) cluster.note(`${application.name} is back as a zombie`);
      application.resume();
    });
  }

  #cutOff({ name, hostName }: Application): void {
    const { cluster, random } = this.#options;
    const node = cluster.nodes[random.below(cluster.nodes.length)];
    if (node === undefined) return;
    const to = cluster.fabric.link(hostName, node.hostName);
    const from = cluster.fabric.link(node.hostName, hostName);
    const cuts = [[to], [from], [to, from]][random.below(3)] ?? [];
    cluster.note(`${name} is cut off from node ${node.id}${cuts.length < 2 ? ', one way' : ''}`);
    for (const link of cuts) link.cut();
    this.#later(() => {
      for (const link of cuts) link.heal();
    });
  }

  /** Whatever comes after the time of trouble does no harm. */
  #later(run: () => void): void {
    const { cluster, random } = this.#options;
    cluster.scheduler.after(longestAwayMs * random.next(), undefined, 'application', run);
  }

  #onEnd(application: Application, error: unknown): void {
    const { cluster, random } = this.#options;
    if (error instanceof Violation || (error !== undefined && !(error instanceof KafkaError))) throw error;
    cluster.note(`${application.name} ends: ${error === undefined ? 'it is done' : error.message}`);
    application.kill({ announced: true });
    if (application !== this.#application) return;
    this.#application = undefined;
    if (error === undefined) return void (this.#isDone = true);
    cluster.scheduler.after(longestRestartMs * random.next(), undefined, 'application', () => this.start());
  }
}
