/** Handles ControllerRegistration v0. */
import { handler } from '@tidelog/net';
import { ControllerRegistration } from '@tidelog/protocol';
import { decideRegisterController } from '../core/decisions/register-controller.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const controllerRegistration = handler(
  ControllerRegistration,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => decideRegisterController(state, request),
      (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    ),
  pipelined,
);
