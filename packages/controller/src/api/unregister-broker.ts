/** Handles UnregisterBroker v0. */
import { handler } from '@tidelog/net';
import { UnregisterBroker } from '@tidelog/protocol';
import { decideUnregisterBroker } from '../core/decisions/unregister-broker.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const unregisterBroker = handler(
  UnregisterBroker,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'ALTER' },
      (state) => decideUnregisterBroker(state, request),
      (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    ),
  pipelined,
);
