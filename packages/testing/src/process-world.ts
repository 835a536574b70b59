/**
 * Creates the `World` (clock, disk and network) of a node that runs inside the test process. It uses the real
 * resources, but its timers and I/O pause and stop when the node is paused or killed.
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
