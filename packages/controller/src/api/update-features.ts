/**
 * Handles UpdateFeatures v0-2. An update of kraft.version is validated together with the other features, and one
 * invalid update rejects them all. The Raft layer then writes the kraft.version record, before the records of the other
 * features.
 */
import { handler } from '@tidelog/net';
import { ErrorCode, UpdateFeatures } from '@tidelog/protocol';
import type { Decision } from '../core/decision.ts';
import type { DecisionContext } from '../core/decision.ts';
import {
  decideUpdateFeatures,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
} from '../core/decisions/update-features.ts';
import { pipelined, writeFor, type ControllerDeps, type KraftVersion } from './controller-deps.ts';

const quorumFeature = 'kraft.version';

export const updateFeatures = handler(
  UpdateFeatures,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeFor(
      { deps, context, operation: 'ALTER' },
      (state) =>
        decide(
          {
            context: state,
            kraftVersion: deps.kraftVersion,
          },
          request,
          context.apiVersion,
        ),
      (errorCode, errorMessage) => ({ errorCode, errorMessage, results: [] }),
    ),
  pipelined,
);

function decide(
  { context, kraftVersion }: { context: DecisionContext; kraftVersion: KraftVersion },
  request: UpdateFeaturesRequest,
  apiVersion: number,
): Decision<UpdateFeaturesResponse> {
  const update = request.featureUpdates.find(({ feature }) => feature === quorumFeature);
  if (update === undefined) return decideUpdateFeatures(context, request, apiVersion);
  const rejection = kraftVersion.reject(update.maxVersionLevel);
  if (rejection !== undefined) {
    const errorMessage = `No features were updated. Invalid update of ${quorumFeature}: ${rejection}.`;
    const response = { errorCode: ErrorCode.INVALID_UPDATE_VERSION, errorMessage, results: [] };
    return { records: [], response };
  }
  const featureUpdates = request.featureUpdates.filter((other) => other !== update);
  const decision = decideUpdateFeatures(context, { ...request, featureUpdates }, apiVersion);
  const { response } = decision;
  if (response.errorCode !== ErrorCode.NONE) return decision;
  const result = { feature: quorumFeature, errorCode: ErrorCode.NONE, errorMessage: null };
  const combined = { ...response, results: [...(response.results ?? []), result] };
  if (request.validateOnly) return { records: [], response: combined };
  kraftVersion.raise(update.maxVersionLevel);
  // Append a no-op, so that the response waits until the preceding kraft.version record is committed.
  return { records: [...decision.records, { type: 'noOp' }], response: combined };
}
