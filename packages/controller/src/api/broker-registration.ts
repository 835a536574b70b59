/** Handles BrokerRegistration v0-4. */
import { handler } from '@tidelog/net';
import { BrokerRegistration, errorName } from '@tidelog/protocol';
import { decideRegisterBroker } from '../core/decisions/register-broker.ts';
import { withRemoteStorageEnabled } from '../core/remote-storage-feature.ts';
import { pipelined, voterIdsOf, writeFor, type ControllerDeps } from './controller-deps.ts';
import { watchConnection } from './watch-connection.ts';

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
        const { errorCode, brokerEpoch } = decision.response;
        if (detail === undefined) {
          watchConnection(controller, brokerId, context);
          logger.info({ brokerId, incarnationId, brokerEpoch }, 'broker registered');
        } else {
          const fields = { brokerId, incarnationId, error: errorName(errorCode), detail };
          log.write('warn', `registration ${fields.error}`, fields, 'broker registration rejected');
        }
        return withRemoteStorageEnabled(state, decision, voterIdsOf(deps));
      },
      (errorCode) => ({ errorCode, brokerEpoch: -1 }),
    );
  },
  pipelined,
);
