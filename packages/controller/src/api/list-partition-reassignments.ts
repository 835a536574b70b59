/** Handles ListPartitionReassignments v0. */
import { handler } from '@tidelog/net';
import { ListPartitionReassignments } from '@tidelog/protocol';
import { decideListPartitionReassignments } from '../core/decisions/list-partition-reassignments.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const listPartitionReassignments = handler(
  ListPartitionReassignments,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'DESCRIBE' },
      (state) => decideListPartitionReassignments(state, request),
      (errorCode, errorMessage) => ({ errorCode, errorMessage, topics: [] }),
    ),
  pipelined,
);
