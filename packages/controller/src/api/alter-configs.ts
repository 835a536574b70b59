/** Handles AlterConfigs v0-2, the legacy API that replaces all configs of a resource. */
import { handler } from '@tidelog/net';
import { AlterConfigs } from '@tidelog/protocol';
import { decideAlterConfigs, rejectedResources } from '../core/decisions/alter-configs.ts';
import { alterAllowed } from './config-access.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';

export const alterConfigs = handler(
  AlterConfigs,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, count: request.resources.length },
      alterAllowed({ deps, context, request }, decideAlterConfigs),
      (errorCode, errorMessage) => rejectedResources(request.resources, { errorCode, errorMessage }),
    ),
  pipelined,
);
