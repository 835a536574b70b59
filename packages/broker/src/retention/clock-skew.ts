/**
 * Checks this broker's wall clock against other nodes before time-based retention runs. The active controller publishes
 * its time in the metadata log. Other brokers are queried only after a clock jump, or if no earlier reading is stored.
 * The Kafka protocol has no request for the time, so brokers report it as a DescribeConfigs entry that is returned only
 * when requested by name.
 */
import { ConfigResourceType } from '@tidelog/config';
import type { Millis } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { DescribeConfigs } from '@tidelog/protocol';

export const wallClockKey = 'wall.clock.ms';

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
  // Proceed even if no broker reported its time. The brokers may run an older version or deny the request, and blocking
  // retention for that reason would fill the disk.
  return true;
}

async function clockOf(peers: PeerConnections, brokerId: number): Promise<Millis | undefined> {
  const connection = peers.open(brokerId, 'clock');
  const broker = { resourceType: ConfigResourceType.BROKER, resourceName: String(brokerId) };
  const resources = [{ ...broker, configurationKeys: [wallClockKey] }];
  try {
    const { results } = await connection.send(DescribeConfigs, { resources }, { timeoutMs });
    const value = results[0]?.configs[0]?.value;
    return typeof value === 'string' ? Number(value) : undefined;
  } catch {
    // Ignore the failure. The broker is queried again before the next retention run.
    return undefined;
  } finally {
    connection.close();
  }
}
