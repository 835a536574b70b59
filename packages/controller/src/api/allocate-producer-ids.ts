/** Handles AllocateProducerIds v0. */
import { handler } from '@tidelog/net';
import { AllocateProducerIds } from '@tidelog/protocol';
import { decideAllocateProducerIds } from '../core/decisions/allocate-producer-ids.ts';
import { pipelined, writeFor, type ControllerDeps } from './controller-deps.ts';

export const allocateProducerIds = handler(
  AllocateProducerIds,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'CLUSTER_ACTION' },
      (state) => decideAllocateProducerIds(state, request),
      (errorCode) => ({ errorCode, producerIdStart: -1, producerIdLen: 0 }),
    ),
  pipelined,
);
