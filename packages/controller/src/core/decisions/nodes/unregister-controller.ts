/** Applies UnregisterController (KIP-1312), so that a removed controller no longer blocks feature upgrades. */
import { ErrorCode, type ResponseInputOf, type UnregisterController } from '@tidelog/protocol';
import type { Decision, DecisionContext } from '../../decision.ts';
import { rejection } from '../../rejection.ts';
import { MetadataLevel, metadataLevelOf } from '../../supported-features.ts';

export function decideUnregisterController(
  { image }: DecisionContext,
  { controllerId, activeId }: { readonly controllerId: number; readonly activeId: number },
): Decision<ResponseInputOf<typeof UnregisterController>> {
  const rejected = (errorCode: ErrorCode, detail: string) => ({ records: [], response: rejection(errorCode, detail) });
  if (controllerId === activeId) {
    return rejected(ErrorCode.INVALID_REQUEST, `Controller ${controllerId} is the active controller. Stop it first.`);
  }
  if (metadataLevelOf(image.features) < MetadataLevel.UNREGISTER_CONTROLLER) {
    return rejected(ErrorCode.UNSUPPORTED_VERSION, 'Unregistering a controller requires metadata.version 4.4-IV2.');
  }
  if (!image.cluster.controllers.has(controllerId)) {
    return rejected(
      ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
      `Controller ID ${controllerId} is not currently registered.`,
    );
  }
  return {
    records: [{ type: 'unregisterController', controllerId }],
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  };
}
