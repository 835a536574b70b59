/** Handles AlterPartitionReassignments v0-1. */
import { handler } from '@tidelog/net';
import { AlterPartitionReassignments } from '@tidelog/protocol';
import { decideAlterPartitionReassignments } from '../core/decisions/alter-partition-reassignments.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const alterPartitionReassignments = handler(
  AlterPartitionReassignments,
  [0, 1],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'ALTER' },
      (state) => decideAlterPartitionReassignments(state, request),
      (errorCode, errorMessage) => ({
        allowReplicationFactorChange: true,
        errorCode,
        errorMessage,
        responses: [],
      }),
    ),
  pipelined,
);
