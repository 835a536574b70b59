/** The contract tests that every implementation of `World` must pass. */
export { testDiskContract } from './disk-contract.ts';
export { testNetworkContract, type NetworkUnderTest } from './network-contract.ts';
export { VirtualTime } from './virtual-time.ts';
