/** Handles the requests with which nodes register and brokers keep their sessions alive. */
import { handler, type RequestContext } from '@tidelog/net';
import { BrokerHeartbeat, BrokerRegistration, ControllerRegistration, errorName } from '@tidelog/protocol';
import { decideBrokerHeartbeat } from '../core/decisions/nodes/broker-heartbeat.ts';
import { decideRegisterBroker, isRolledBack } from '../core/decisions/nodes/register-broker.ts';
import { decideRegisterController } from '../core/decisions/nodes/register-controller.ts';
import { withRemoteStorageEnabled } from '../core/remote-storage-feature.ts';
import { pipelined, writeFor, type ControllerDeps, type DecisionMaker } from './controller-deps.ts';

/** Handles BrokerRegistration v0-4. */
export const brokerRegistration = handler(
  BrokerRegistration,
  [0, 4],
  (deps: ControllerDeps, request, context) => {
    const { controller, logger, log } = deps;
    const { brokerId, incarnationId } = request;
    return writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => {
        const { detail, ...decision } = decideRegisterBroker(state, request, context.connectionId);
        if (decision.unfinished === true) return decision;
        const { errorCode } = decision.response;
        if (detail === undefined) {
          watchConnection(controller, brokerId, context);
          if (isRolledBack(state, request)) {
            logger.error(
              { brokerId, previousBrokerEpoch: request.previousBrokerEpoch },
              'the log directories of this broker are older than its last registration, as after a rollback to a ' +
                'volume snapshot. Its partitions without another in-sync replica may have lost records ' +
                '(docs/operate/disaster-recovery.md#restoring-volume-snapshots)',
            );
          }
        } else {
          const fields = { brokerId, incarnationId, error: errorName(errorCode), detail };
          log.write('warn', `registration ${fields.error}`, fields, 'broker registration rejected');
        }
        return withRemoteStorageEnabled(state, decision, state.voterIds);
      },
      (errorCode) => ({ errorCode, brokerEpoch: -1 }),
    );
  },
  pipelined,
);

/** Handles BrokerHeartbeat v0-2. */
export const brokerHeartbeat = handler(
  BrokerHeartbeat,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => {
        const decision = decideBrokerHeartbeat(state, request, context.connectionId);
        watchConnection(deps.controller, request.brokerId, context);
        return decision;
      },
      (errorCode) => ({ errorCode, isCaughtUp: false, isFenced: true, shouldShutDown: false }),
    ),
  pipelined,
);

/** Handles ControllerRegistration v0. */
export const controllerRegistration = handler(
  ControllerRegistration,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => withRemoteStorageEnabled(state, decideRegisterController(state, request), state.voterIds),
      (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    ),
  pipelined,
);

/** For each controller, maps a connection ID to the broker that last used the connection. */
const watched = new WeakMap<DecisionMaker, Map<number, number>>();

/**
 * Notifies the controller when this request's connection closes, which reveals a killed broker process long before its
 * session expires. It is cheap to call for every request. Call it after the session is renewed, because the connection
 * may have closed while the request waited.
 */
function watchConnection(controller: DecisionMaker, brokerId: number, context: RequestContext): void {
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
