/** Handles BrokerHeartbeat v0-2. */
import { handler } from '@tidelog/net';
import { BrokerHeartbeat } from '@tidelog/protocol';
import { decideBrokerHeartbeat } from '../core/decisions/broker-heartbeat.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';
import { watchConnection } from './watch-connection.ts';

export const brokerHeartbeat = handler(
  BrokerHeartbeat,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => {
        watchConnection(deps.controller, request.brokerId, context);
        const { became, ...decision } = decideBrokerHeartbeat(state, request, context.connectionId);
        if (became !== undefined) {
          deps.logger.info(
            { brokerId: request.brokerId, state: became, records: decision.records.length },
            'broker state changed',
          );
        }
        return decision;
      },
      (errorCode) => ({ errorCode, isCaughtUp: false, isFenced: true, shouldShutDown: false }),
    ),
  pipelined,
);
