/** The simulated `World` without the workloads, faults and checks: virtual time, disks and a network. */
export { createOwner, Scheduler, type Owner } from '../scheduler.ts';
export { Volume } from './sim-disk.ts';
export { SimNetwork } from './sim-network.ts';
export { SimSocket, type Flow } from './sim-socket.ts';
export { epochMs } from './sim-timers.ts';
export { createSimWorld } from './sim-world.ts';
