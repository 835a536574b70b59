/**
 * Checks this broker's wall clock against other nodes before time-based retention runs. The active controller publishes
 * its time in the metadata log. Other brokers are queried only after a clock jump, or if no earlier reading is stored.
 */
import type { Millis } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { DescribeNode, ErrorCode } from '@tidelog/protocol';

const timeoutMs: Millis = 2000;

/**
 * A controller's wall-clock time in milliseconds since the Unix epoch. If the source is `previousController`, this node
 * is the active controller and `time` comes from the controller before it. If there was no previous controller, `time`
 * is 0 or less.
 */
export type ControllerTime =
  | { readonly source: 'otherNode'; readonly nodeId: number; readonly time: Millis }
  | { readonly source: 'previousController'; readonly time: Millis };

export interface OtherNodes {
  readonly nodeId: number;
  /** Undefined while the image may not list all brokers yet. */
  readonly image: MetadataImage | undefined;
  readonly peers: PeerConnections;
  /** Undefined while there is no controller or its time has not been read yet. */
  readonly controller: ControllerTime | undefined;
}

/** Compares the clocks and resolves with true if time-based retention may run now. Never rejects. */
export async function checkClockSkew(aging: LogStore['aging'], others: OtherNodes): Promise<boolean> {
  const { nodeId, image, peers, controller } = others;
  if (controller === undefined) return aging.isTrusted;
  if (controller.source === 'otherNode' && aging.isTrusted) aging.compare(controller.time);
  else if (controller.time > 0) aging.startFrom(controller.time);
  const isInDoubt = !aging.isTrusted || aging.leadMs > 0;
  if (!isInDoubt || image === undefined) return aging.isTrusted;
  const brokers = Array.from(image.cluster.brokers.values(), ({ id }) => id).filter((id) => id !== nodeId);
  const clocks = new Map(await Promise.all(brokers.map(async (id) => [id, await clockOf(peers, id)] as const)));
  if (controller.source === 'otherNode')
    clocks.set(controller.nodeId, clocks.get(controller.nodeId) ?? controller.time);
  aging.compareAll([...clocks.values()]);
  // Proceed even if no broker reported its time. The brokers may be unreachable or deny the request, and blocking
  // retention for that reason would fill the disk.
  return true;
}

async function clockOf(peers: PeerConnections, brokerId: number): Promise<Millis | undefined> {
  const connection = peers.to(brokerId, 'clock');
  try {
    const { errorCode, nodeId, wallClockMs } = await connection.send(DescribeNode, {}, { timeoutMs });
    // If another broker has taken over the address, its clock must not be counted twice.
    return errorCode === ErrorCode.NONE && nodeId === brokerId ? wallClockMs : undefined;
  } catch {
    // Ignore the failure. The broker is queried again before the next retention run.
    return undefined;
  }
}
