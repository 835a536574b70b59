/** The contract tests that every implementation of `World` must pass, and virtual time. */
export { testDiskContract } from './disk-contract.ts';
export { createLoopWorld, pause } from './loop-time.ts';
export { testNetworkContract, type NetworkUnderTest } from './network-contract.ts';
export { VirtualTime } from './virtual-time.ts';
export { delayNext } from './delay-next.ts';
