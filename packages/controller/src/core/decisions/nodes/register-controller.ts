/** Applies ControllerRegistration (KIP-919), which records a controller's endpoints and supported features. */
import type { RegisterControllerRecord } from '@tidelog/metadata';
import { type ControllerRegistration, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { Decision, DecisionContext } from '../../decision.ts';
import { unsupportedFeature } from '../../supported-features.ts';
import { endpointOf } from './register-broker.ts';

export function decideRegisterController(
  { image }: DecisionContext,
  request: RequestOf<typeof ControllerRegistration>,
): Decision<ResponseInputOf<typeof ControllerRegistration>> {
  const { controllerId, incarnationId } = request;
  const detail = unsupportedFeature(image.features, request.features);
  if (detail !== undefined) {
    const errorMessage = `Unable to register controller ${controllerId}: ${detail}`;
    return { records: [], response: { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage } };
  }
  const record: RegisterControllerRecord = {
    type: 'registerController',
    controllerId,
    incarnationId,
    endPoints: request.listeners.map(endpointOf),
    features: request.features.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minSupportedVersion,
      maxSupportedVersion,
    })),
  };
  const isKnown = image.cluster.controllers.get(controllerId)?.incarnationId === incarnationId;
  const response = { errorCode: ErrorCode.NONE, errorMessage: null };
  return { records: isKnown ? [] : [record], response };
}
