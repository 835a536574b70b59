/** The virtual time and the network that all processes of one playground share. */
import { Kafka } from '@tidelog/client';
import { SeededRandom, silentLogger, type Millis, type World } from '@tidelog/base';
import { createOwner, createSimWorld, Scheduler, SimNetwork, type Owner, type Volume } from '@tidelog/simulation/world';
import { brokerIds } from './core/settings.ts';
import { brokerPort, Wiretap } from './wiretap.ts';

export function brokerHost(id: number): string {
  return `broker-${id}`;
}

export class Simulation {
  /** The seed is fixed, so the same actions at the same virtual times have the same outcome. */
  readonly random = new SeededRandom(1);
  readonly scheduler = new Scheduler();
  readonly network = new SimNetwork(this.scheduler, this.random.fork());
  readonly wiretap = new Wiretap(this.scheduler, this.network);

  get now(): Millis {
    return this.scheduler.now;
  }

  /** Creates the `World` of a process. */
  worldOf(host: string, owner: Owner, volumes: readonly Volume[] = []): World {
    const { scheduler, network } = this;
    const wall = { offsetMs: 0, drift: 1, clockReadMs: 0 };
    const world = createSimWorld({ scheduler, network, host, owner, volumes, wall, random: this.random.fork() });
    return { ...world, network: this.wiretap.attach(host, world.network) };
  }

  /** Creates a client on its own host. */
  connect(host: string): Kafka {
    return new Kafka({
      brokers: brokerIds.map((id) => `${brokerHost(id)}:${brokerPort}`),
      clientId: host,
      logger: silentLogger,
      // Consumers learn of new partitions, and the producer uses them, within this time.
      metadataMaxAgeMs: 5000,
      world: this.worldOf(host, createOwner(0)),
    });
  }

  sleep(ms: Millis): Promise<void> {
    return new Promise((resolve) => this.scheduler.after(ms, undefined, 'sleep', resolve));
  }

  every(intervalMs: Millis, task: () => void): void {
    this.scheduler.after(intervalMs, undefined, 'interval', () => {
      task();
      this.every(intervalMs, task);
    });
  }

  /** Advances virtual time to `deadline`, or until `shouldStop` returns true. Calls must not overlap. */
  async advance(deadline: Millis, shouldStop: () => boolean): Promise<void> {
    while (!shouldStop()) {
      if (this.scheduler.nextTime > deadline) {
        this.scheduler.now = Math.max(this.now, deadline);
        return;
      }
      this.scheduler.runNext();
      // The event's promise continuations must finish before the next event.
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** Advances virtual time as fast as possible until the promise settles. */
  async fastForward<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => (isSettled = true));
    await this.advance(Infinity, () => isSettled);
    return promise;
  }
}
