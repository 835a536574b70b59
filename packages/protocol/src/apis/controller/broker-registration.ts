import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, string, uint16, uuid } from '../../schema/field.ts';

/** Registers a broker with the controller at startup (KIP-631). */
// v1  flags a broker that is migrating from ZooKeeper (KIP-866)
// v2  adds the broker's log directory IDs (KIP-858)
// v3  adds the broker epoch before the last clean shutdown (KIP-966)
// v4  a supported feature can have minimum version 0 (KIP-1022)
export const BrokerRegistration = api('BrokerRegistration', {
  key: 62,
  versions: [0, 4],
  flexibleSince: 0,

  request: {
    brokerId: int32(),
    clusterId: string(),
    incarnationId: uuid(),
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
    rack: string({ nullable: true }),
    isMigratingZkBroker: boolean({ since: 1, default: false }),
    logDirs: array(uuid(), { since: 2, ignorable: true }),
    previousBrokerEpoch: int64({ since: 3, default: -1, ignorable: true }),
    // An earlier broker epoch whose acknowledged records were all synced. This field is specific to Tidelog.
    syncedBrokerEpoch: int64({ default: -1, tag: 10_000 }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    brokerEpoch: int64({ default: -1 }),
  },
});
