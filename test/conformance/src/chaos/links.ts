/**
 * The network between the brokers of a chaos run, with injectable partitions. When running as root, each broker gets
 * its own network namespace and a partition is a blackhole route (namespace-links.ts). Otherwise the brokers connect
 * through pausable proxies in this process (proxy-links.ts). Clients can always reach every broker.
 */
import type { NodeAddress, NodeSettings } from '@tidelog/config';

export interface Links extends AsyncDisposable {
  readonly kind: 'namespaces' | 'proxies';
  /** Returns the listener and voter settings that differ from those derived from the node addresses. */
  settingsOf(nodeId: number): NodeSettings;
  /** Returns the command prefix that starts a process in the broker's network. */
  launcherOf(nodeId: number): readonly string[];
  addressOf(nodeId: number): Required<NodeAddress>;
  /** Blocks traffic from `from` to `to`, in that direction only, until `heal` is called. */
  block(from: number, to: number): void;
  heal(): void;
}

export const nodeIds: readonly number[] = [1, 2, 3];
