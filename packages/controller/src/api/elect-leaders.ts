/** Handles ElectLeaders v0-2. */
import { handler } from '@tidelog/net';
import { ElectLeaders } from '@tidelog/protocol';
import { decideElectLeaders } from '../core/decisions/elect-leaders.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const electLeaders = handler(
  ElectLeaders,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'ALTER' },
      (state) => decideElectLeaders(state, request),
      (errorCode) => ({ errorCode, replicaElectionResults: [] }),
    ),
  pipelined,
);
