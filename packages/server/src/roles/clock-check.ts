/**
 * Checks this broker's wall clock against other nodes before time-based retention runs. The active controller publishes
 * its time in the metadata log. Other brokers are queried only if that time is not enough to judge this broker's clock.
 */
import type { Broker } from '@tidelog/broker';
import type { Millis } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { MetadataLoader } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { DescribeNode, ErrorCode } from '@tidelog/protocol';
import type { RaftNode } from '@tidelog/raft';

const timeoutMs: Millis = 2000;

/**
 * A controller's wall-clock time in milliseconds since the Unix epoch. If the source is `previousController`, this node
 * is the active controller and `time` comes from the controller before it. If there was no previous controller, `time`
 * is 0 or less.
 */
type ControllerTime =
  | { readonly source: 'otherNode'; readonly nodeId: number; readonly time: Millis }
  | { readonly source: 'previousController'; readonly time: Millis };

export interface ControllerTimeDeps {
  readonly nodeId: number;
  readonly raft: Pick<RaftNode, 'state'>;
  readonly loader: Pick<MetadataLoader, 'lastLoadedEpoch' | 'lastLoadedTimestamp' | 'earlierTimestamp'>;
}

interface ClockCheckDeps extends ControllerTimeDeps {
  readonly store: LogStore;
  readonly broker: Broker;
  readonly peers: PeerConnections;
}

/** Compares the clocks and resolves with true if time-based retention may run now. Never rejects. */
export async function checkClock(deps: ClockCheckDeps): Promise<boolean> {
  const { store, broker } = deps;
  const { aging } = store;
  const controller = controllerTime(deps);
  if (controller === undefined) return aging.isTrusted;
  if (controller.source === 'otherNode' && aging.isTrusted) aging.compare(controller.time);
  else if (controller.time > 0) aging.startFrom(controller.time);
  const isInDoubt = !aging.isTrusted || aging.isUnconfirmed;
  // Until the broker is running, its metadata may not list all other brokers.
  if (!isInDoubt || broker.state !== 'running') return aging.isTrusted;
  aging.compareAll(await otherClocks(deps, controller));
  // Proceed even if no broker reported its time. The brokers may be unreachable or deny the request, and blocking
  // retention for that reason would fill the disk.
  return true;
}

/**
 * Detects a wall clock that was already far behind at startup. Its timestamps would make offsets and tombstones expire
 * early on other nodes. The metadata must list all brokers. Never rejects.
 */
export async function checkClockSetback(deps: ClockCheckDeps): Promise<void> {
  const { aging } = deps.store;
  const controller = controllerTime(deps);
  if (controller === undefined) return;
  // The active controller finds no other node's current time in the metadata log. During a pending jump, only the other
  // nodes can tell a setback from a correction.
  const isInDoubt = controller.source !== 'otherNode' || aging.leadMs > 0 || aging.isBehind(controller.time);
  if (isInDoubt) aging.followMajority(await otherClocks(deps, controller));
}

/** Returns the times of the other brokers and the active controller, or undefined for an unreachable node. */
async function otherClocks(deps: ClockCheckDeps, controller: ControllerTime): Promise<(Millis | undefined)[]> {
  const { nodeId, broker, peers } = deps;
  const { image } = broker.replicas;
  const brokers = Array.from(image.cluster.brokers.values(), ({ id }) => id).filter((id) => id !== nodeId);
  const clocks = new Map(await Promise.all(brokers.map(async (id) => [id, await clockOf(peers, id)] as const)));
  if (controller.source === 'otherNode')
    clocks.set(controller.nodeId, clocks.get(controller.nodeId) ?? controller.time);
  return [...clocks.values()];
}

/**
 * Derives a reference time from the metadata log.
 *
 * If another node is the active controller, its latest record carries an independent clock reading. If this node is the
 * active controller, its new records carry its own clock, so only records from before its election are used. Those are
 * weaker evidence, because they give only a lower bound on the current time and this node may have written them too.
 */
export function controllerTime({ nodeId, raft, loader }: ControllerTimeDeps): ControllerTime | undefined {
  // Raft has no state until it has been started, and it delivers no record before then.
  if (loader.lastLoadedEpoch < 0) return undefined;
  const { leaderId, leaderEpoch } = raft.state();
  // Return no time if there is no leader, as after this node resigns, or if no record of the current epoch has been
  // loaded yet.
  if (leaderId < 0 || leaderEpoch !== loader.lastLoadedEpoch) return undefined;
  if (leaderId === nodeId) return { source: 'previousController', time: loader.earlierTimestamp };
  return { source: 'otherNode', nodeId: leaderId, time: loader.lastLoadedTimestamp };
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
