/** Handles AssignReplicasToDirs v0. */
import { handler } from '@tidelog/net';
import { AssignReplicasToDirs } from '@tidelog/protocol';
import { decideAssignReplicasToDirs } from '../core/decisions/assign-replicas-to-dirs.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const assignReplicasToDirs = handler(
  AssignReplicasToDirs,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => decideAssignReplicasToDirs(state, request),
      (errorCode) => ({ errorCode, directories: [] }),
    ),
  pipelined,
);
