/** Handles ControllerRegistration v0. */
import { handler } from '@tidelog/net';
import { ControllerRegistration } from '@tidelog/protocol';
import { decideRegisterController } from '../core/decisions/register-controller.ts';
import { withRemoteStorageEnabled } from '../core/remote-storage-feature.ts';
import { pipelined, voterIdsOf, writeFor, type ControllerDeps } from './controller-deps.ts';

export const controllerRegistration = handler(
  ControllerRegistration,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => withRemoteStorageEnabled(state, decideRegisterController(state, request), voterIdsOf(deps)),
      (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    ),
  pipelined,
);
