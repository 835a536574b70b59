/**
 * Creates a `World` that uses the real clock, disk and network. Its timers and I/O pause and stop together with the
 * given virtual process.
 */
import { NodeClock, NodeRandom, type World } from '@tidelog/core';
import { ProcessDisk } from './process-disk.ts';
import { ProcessNetwork, type ProcessNetworkOptions } from './process-network.ts';
import { ProcessTimers } from './process-timers.ts';

export function createProcessWorld(options: ProcessNetworkOptions): World {
  return {
    clock: new NodeClock(),
    timers: new ProcessTimers(options.process),
    random: new NodeRandom(),
    disk: new ProcessDisk(options.process),
    network: new ProcessNetwork(options),
  };
}
