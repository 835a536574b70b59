/** Handles IncrementalAlterConfigs v0-1. */
import { handler } from '@tidelog/net';
import { IncrementalAlterConfigs } from '@tidelog/protocol';
import { decideIncrementalAlterConfigs, rejectedResources } from '../core/decisions/alter-configs.ts';
import { alterAllowed } from './config-access.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';

export const incrementalAlterConfigs = handler(
  IncrementalAlterConfigs,
  [0, 1],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, count: request.resources.length },
      alterAllowed({ deps, context, request }, decideIncrementalAlterConfigs),
      (errorCode, errorMessage) => rejectedResources(request.resources, { errorCode, errorMessage }),
    ),
  pipelined,
);
