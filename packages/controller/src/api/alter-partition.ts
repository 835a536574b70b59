/** Handles AlterPartition v2-3. */
import { handler } from '@tidelog/net';
import { AlterPartition } from '@tidelog/protocol';
import { decideAlterPartition } from '../core/decisions/alter-partition.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const alterPartition = handler(
  AlterPartition,
  [2, 3],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => decideAlterPartition(state, request),
      (errorCode) => ({ errorCode, topics: [] }),
    ),
  pipelined,
);
