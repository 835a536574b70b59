/**
 * Creates the `World` (clock, disk and network) of a node that runs inside the test process. Its
 * timers and I/O pause and stop when the node is paused or killed.
 */
import {
  NodeClock,
  NodeDisk,
  NodeRandom,
  NodeTimers,
  type Clock,
  type Disk,
  type Millis,
  type Timer,
  type Timers,
  type World,
} from '@tidelog/base';
import { ProcessDisk } from './process-disk.ts';
import { ProcessNetwork, type ProcessNetworkOptions } from './process-network.ts';
import type { VirtualProcess } from './virtual-process.ts';

export interface ProcessWorldOptions extends ProcessNetworkOptions {
  readonly clock: Clock | undefined;
  readonly timers?: Timers | undefined;
  readonly diskOf: ((path: string) => Disk) | undefined;
}

const realDisk = new NodeDisk();

export function createProcessWorld(options: ProcessWorldOptions): World {
  return {
    clock: options.clock ?? new NodeClock(),
    timers: new ProcessTimers(options.process, options.timers ?? new NodeTimers()),
    random: new NodeRandom(),
    disk: new ProcessDisk(options.process, options.diskOf ?? (() => realDisk)),
    network: new ProcessNetwork(options),
  };
}

/**
 * The timers of a virtual process. They are canceled when the process is killed. Timers that expire during a pause fire
 * when the process resumes.
 */
class ProcessTimers implements Timers {
  readonly #process: VirtualProcess;
  readonly #timers: Timers;
  readonly #pending = new Set<Timer>();

  constructor(process: VirtualProcess, timers: Timers) {
    this.#process = process;
    this.#timers = timers;
    process.onKill(() => {
      for (const timer of this.#pending) timer.cancel();
    });
  }

  after(delayMs: Millis, callback: () => void): Timer {
    if (this.#process.isDead) return { cancel: () => undefined };
    let cancelled = false;
    const inner = this.#timers.after(delayMs, () => {
      this.#pending.delete(timer);
      this.#process.dispatch(() => {
        if (!cancelled) callback();
      });
    });
    const timer = {
      cancel: (): void => {
        cancelled = true;
        this.#pending.delete(timer);
        inner.cancel();
      },
    };
    this.#pending.add(timer);
    return timer;
  }

  endOfTurn(callback: () => void): void {
    this.#timers.endOfTurn(() => this.#process.dispatch(callback));
  }
}
