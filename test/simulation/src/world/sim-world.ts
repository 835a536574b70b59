/** Creates the `World` of one process incarnation, through which production code does all its I/O. */
import type { Bucket, SeededRandom, World } from '@tidelog/base';
import type { Owner, Scheduler } from '../scheduler.ts';
import { MountedDisk, type Volume } from './sim-disk.ts';
import type { SimNetwork } from './sim-network.ts';
import { SimClock, SimTimers, type WallClock } from './sim-timers.ts';

export interface SimWorldOptions {
  readonly scheduler: Scheduler;
  readonly owner: Owner;
  readonly network: SimNetwork;
  readonly host: string;
  readonly wall: WallClock;
  readonly volumes: readonly Volume[];
  readonly random: SeededRandom;
  readonly bucket?: Bucket | undefined;
}

/** The time that a computation takes in the thread pool. */
const computationMs = 5;

export function createSimWorld(options: SimWorldOptions): World {
  const { scheduler, owner, network, host, wall, volumes, random, bucket } = options;
  const timers = new SimTimers(scheduler, owner, { random: random.fork(), drift: wall.drift });
  return {
    timers,
    threadPool: {
      run: (compute) => new Promise<void>((resolve) => void timers.after(computationMs, resolve)).then(compute),
    },
    random: random.fork(),
    clock: new SimClock(scheduler, owner, { wall, random: random.fork() }),
    disk: new MountedDisk(volumes, owner),
    network: network.networkOf(host, owner),
    ...(bucket !== undefined && { bucket }),
  };
}
