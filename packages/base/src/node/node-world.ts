/** Creates the production `World`, backed by the real clock, timers, random number generator, disk and network. */
import { NodeDisk } from './node-disk.ts';
import { NodeNetwork, type NodeNetworkOptions } from './node-network.ts';
import { NodeClock, NodeRandom, NodeTimers } from './node-timers.ts';
import type { World } from '../world/world.ts';

export function createNodeWorld(options: NodeNetworkOptions = {}): World {
  return {
    clock: new NodeClock(),
    timers: new NodeTimers(),
    random: new NodeRandom(),
    disk: new NodeDisk(),
    network: new NodeNetwork(options),
  };
}
