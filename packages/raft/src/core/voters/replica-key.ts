/**
 * Identifies a replica by its node ID and the ID of its log directory (KIP-853), so a node with a replaced disk is a
 * different replica. The zero UUID means that the directory is unknown, as for statically configured voters.
 */
import { zeroUuid, type Uuid } from '@tidelog/base';

export interface ReplicaKey {
  readonly id: number;
  readonly directoryId: Uuid;
}

export interface Endpoint {
  /** The listener name, as in `controller.listener.names`. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** The address of a node. A negative ID denotes a bootstrap server whose ID is not known yet. */
export interface PeerAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** Returns a node's address on the named listener. Other listeners may use a different security protocol. */
export function addressOn(
  listenerName: string,
  { id, endpoints }: { readonly id: number; readonly endpoints: readonly Endpoint[] },
): PeerAddress | undefined {
  const endpoint = endpoints.find(({ name }) => name === listenerName);
  return endpoint && { nodeId: id, host: endpoint.host, port: endpoint.port };
}

export function sameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  return a.id === b.id && a.directoryId === b.directoryId;
}

/** Returns true if the node IDs are equal and the directory IDs are equal or either one is unknown. */
export function mayBeReplica(key: ReplicaKey, replica: ReplicaKey): boolean {
  if (key.id !== replica.id) return false;
  const known = key.directoryId !== zeroUuid && replica.directoryId !== zeroUuid;
  return !known || key.directoryId === replica.directoryId;
}

/** Formats a replica key for use as a map key and in log messages. */
export function replicaName(key: ReplicaKey): string {
  return key.directoryId === zeroUuid ? String(key.id) : `${key.id}:${key.directoryId}`;
}
