/**
 * Holds a broker's wall clock against those of the other nodes. The active controller says its time in the metadata
 * log. The brokers are asked only after a jump, or where nothing is remembered. Kafka's protocol has no request for the
 * time: they tell it in DescribeConfigs, under a key that is shown only when it is asked for by name.
 */
import { ConfigResourceType } from '@tidelog/config';
import type { Millis } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { DescribeConfigs } from '@tidelog/protocol';

export const wallClockKey = 'wall.clock.ms';

const timeoutMs: Millis = 2000;

/** What a controller's wall clock said, in milliseconds since 1970; 0 and less: there was none before this node. */
export type ControllerTime =
  | { readonly saidBy: 'another node'; readonly nodeId: number; readonly time: Millis }
  | { readonly saidBy: 'earlier controller'; readonly time: Millis };

export interface OtherNodes {
  readonly nodeId: number;
  /** Undefined while it may lack brokers. */
  readonly image: MetadataImage | undefined;
  readonly peers: PeerConnections;
  /** Undefined while there is none, or nothing was read of it. */
  readonly controller: ControllerTime | undefined;
}

/** Resolves with whether there is a time to tell old records by: they can wait until there is. Never rejects. */
export async function judgeClock(aging: LogStore['aging'], others: OtherNodes): Promise<boolean> {
  const { nodeId, image, peers, controller } = others;
  if (controller === undefined) return aging.isTrusted;
  if (controller.saidBy === 'another node' && aging.isTrusted) aging.compare(controller.time);
  else if (controller.time > 0) aging.startFrom(controller.time);
  const isInDoubt = !aging.isTrusted || aging.leadMs > 0;
  if (!isInDoubt || image === undefined) return aging.isTrusted;
  const brokers = Array.from(image.cluster.brokers.values(), ({ id }) => id).filter((id) => id !== nodeId);
  const clocks = new Map(await Promise.all(brokers.map(async (id) => [id, await clockOf(peers, id)] as const)));
  if (controller.saidBy === 'another node')
    clocks.set(controller.nodeId, clocks.get(controller.nodeId) ?? controller.time);
  aging.compareAll([...clocks.values()]);
  // Also where none has told: they may be too old for it, or not allow it, and the disk must not fill up for that.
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
    // It is asked again before the next look for old records.
    return undefined;
  } finally {
    connection.close();
  }
}
