/**
 * What the wall clocks of the other nodes say, for a broker whose own has jumped. Kafka's protocol has no request for
 * the time: brokers tell it in DescribeConfigs, under a key that is shown only when it is asked for by name. The active
 * controller, which need not be a broker, has said it in the metadata log.
 */
import type { Millis } from '@tidelog/core';
import { ConfigResourceType, type MetadataImage } from '@tidelog/metadata';
import { DescribeConfigs } from '@tidelog/protocol';
import type { PeerConnections } from '../channels.ts';

export const wallClockKey = 'wall.clock.ms';

const timeoutMs: Millis = 2000;

/** What a controller's wall clock said, in milliseconds since 1970; 0 and less: there was none before this node. */
export type ControllerTime =
  | { readonly saidBy: 'another node'; readonly nodeId: number; readonly time: Millis }
  | { readonly saidBy: 'earlier controller'; readonly time: Millis };

export interface ClockQuestion {
  readonly nodeId: number;
  readonly image: MetadataImage;
  readonly peers: PeerConnections;
  readonly controller: ControllerTime;
}

/** One entry for each other node; undefined for one that does not tell. Never rejects. */
export async function otherClocks({
  nodeId,
  image,
  peers,
  controller,
}: ClockQuestion): Promise<(Millis | undefined)[]> {
  const brokers = Array.from(image.cluster.brokers.values(), ({ id }) => id).filter((id) => id !== nodeId);
  const clocks = await Promise.all(brokers.map((id) => clockOf(peers, id)));
  const isOneMore = controller.saidBy === 'another node' && !brokers.includes(controller.nodeId);
  return isOneMore ? [...clocks, controller.time] : clocks;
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
