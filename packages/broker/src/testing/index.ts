/** The broker's test fixtures, for the packages that add features to it. */
export { fetch, pause, until } from './client.ts';
export { batchOf } from './records.ts';
export { ShareBroker } from './share-broker.ts';
export { StandaloneBroker } from './standalone-broker.ts';
export { ScriptedCluster } from './scripted-cluster.ts';
export { VirtualBroker } from './virtual-broker.ts';
export { LeaderState } from '../replication/core/leader-state.ts';
