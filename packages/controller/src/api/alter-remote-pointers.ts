/** Handles AlterRemotePointers v0. */
import { handler } from '@tidelog/net';
import { AlterRemotePointers } from '@tidelog/protocol';
import { decideAlterRemotePointers } from '../core/decisions/alter-remote-pointers.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const alterRemotePointers = handler(
  AlterRemotePointers,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => decideAlterRemotePointers(state, request),
      (errorCode) => ({ errorCode, partitions: [] }),
    ),
  pipelined,
);
