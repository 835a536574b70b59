import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, string, uint16, uuid } from '../../schema/field.ts';

/** Registers a controller's endpoints and supported features with the active controller (KIP-919). */
export const ControllerRegistration = api('ControllerRegistration', {
  key: 70,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    controllerId: int32(),
    incarnationId: uuid(),
    zkMigrationReady: boolean(),
    listeners: array({
      name: string(),
      host: string(),
      port: uint16(),
      securityProtocol: int16(),
    }),
    features: array({
      name: string(),
      minSupportedVersion: int16(),
      maxSupportedVersion: int16(),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true }),
  },
});
