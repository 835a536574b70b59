/**
 * Detects that a broker's connection has closed. This reveals a killed broker process long before its session expires.
 */
import type { RequestContext } from '@tidelog/net';
import type { DecisionMaker } from './controller-deps.ts';

/** For each controller, maps a connection ID to the broker that last used the connection. */
const watched = new WeakMap<DecisionMaker, Map<number, number>>();

/** Notifies the controller when this request's connection closes. It is cheap to call for every request. */
export function watchConnection(controller: DecisionMaker, brokerId: number, context: RequestContext): void {
  const { connectionId } = context;
  let connections = watched.get(controller);
  if (connections === undefined) watched.set(controller, (connections = new Map()));
  const known = connections.has(connectionId);
  connections.set(connectionId, brokerId);
  if (known) return;
  context.onDisconnect(() => {
    const broker = connections.get(connectionId);
    connections.delete(connectionId);
    if (broker !== undefined) controller.connectionLost(broker, connectionId);
  });
}
