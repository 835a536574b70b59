/**
 * Applies BrokerRegistration. A new incarnation starts fenced, and its broker epoch is the offset of its registration
 * record. A retry by the same incarnation keeps its epoch and state. After an unclean shutdown, the broker is removed
 * from every ISR and ELR (KIP-966), unless it has acknowledged only synced records.
 *
 * The broker proves either case with the epoch on its disks. A process can end before it has saved its new epoch,
 * so the registration inherits the proven epoch until the first unfencing (docs/design/storage.md#interrupted-start).
 *
 * A broker with many partitions leaves them in several batches. The registration record is in the last batch, which
 * checks all partitions again, so a new incarnation never inherits a place in an ISR or ELR that it must not have.
 *
 * Rejects a wrong cluster ID, a broker ID that a live process is using, invalid or shared log directories, and a broker
 * that does not support a finalized feature level.
 */
import {
  Demotion,
  type BrokerImage,
  type Endpoint,
  type MetadataRecord,
  type RegisterBrokerRecord,
} from '@tidelog/metadata';
import { ErrorCode, type BrokerRegistration, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { planJoin } from '../../balancer/intentions.ts';
import { changesPerBatch, type Decision, type DecisionContext } from '../../decision.ts';
import { isReservedDirectory } from '../../directories.ts';
import { hasDuplicates } from '../../lists.ts';
import { planBrokerLeaving } from '../../partition-changes.ts';
import { rejection, type MaybeRejection } from '../../rejection.ts';
import { unsupportedFeature } from '../../supported-features.ts';

export type BrokerRegistrationRequest = RequestOf<typeof BrokerRegistration>;

export function decideRegisterBroker(
  context: DecisionContext,
  request: BrokerRegistrationRequest,
  connectionId: number,
): Decision<ResponseInputOf<typeof BrokerRegistration>> & { readonly detail?: string } {
  const { brokerId, incarnationId } = request;
  const existing = context.image.cluster.broker(brokerId);
  const failure = check(context, request, existing);
  if (failure !== undefined) {
    const response = { errorCode: failure.errorCode, brokerEpoch: -1 };
    return { records: [], response, detail: failure.errorMessage };
  }
  const isSame = existing?.incarnationId === incarnationId;
  // Treat a broker without a registration as unclean, because the state of its disks is unknown.
  const unclean = existing === undefined || !hasCompleteLogs(request, existing);
  const lacksDirectory = existing?.logDirs.some((id) => !request.logDirs.includes(id)) === true;
  const leaving = { brokerId, unclean, lacksDirectory, maxChanges: changesPerBatch };
  const records: MetadataRecord[] = isSame ? [] : planBrokerLeaving(context, leaving);
  if (records.length === changesPerBatch) {
    // Have the old incarnation fenced, or it could be elected again between the batches. If it is alive after all, its
    // heartbeat cancels the fencing, and it must get its partitions back.
    context.sessions.expire(brokerId, 'restarted', context.now);
    const triggers = existing?.fenced === false ? (['electMissingLeaders'] as const) : [];
    return { records, response: { errorCode: ErrorCode.NONE, brokerEpoch: -1 }, unfinished: true, triggers };
  }
  if (existing === undefined || existing.rack !== request.rack) records.push(...planJoin(context, brokerId));
  if (existing === undefined) context.sessions.onJoined(context.now);
  const brokerEpoch = isSame ? existing.epoch : context.nextOffset + records.length;
  records.push(registration(request, brokerEpoch, existing));
  context.sessions.touch({ brokerId, brokerEpoch, metadataOffset: -1, connectionId }, context.now);
  return { records, response: { errorCode: ErrorCode.NONE, brokerEpoch }, divisible: true };
}

/**
 * Returns true if the broker's disks have a clean shutdown from before the broker last served, as a volume snapshot
 * does. A snapshot of a running broker looks like a crash instead.
 */
export function isRolledBack({ image }: DecisionContext, request: BrokerRegistrationRequest): boolean {
  const { brokerId, incarnationId, previousBrokerEpoch } = request;
  const existing = image.cluster.broker(brokerId);
  if (existing === undefined || existing.incarnationId === incarnationId) return false;
  return previousBrokerEpoch >= 0 && previousBrokerEpoch < oldestValidEpoch(existing);
}

function hasCompleteLogs(request: BrokerRegistrationRequest, existing: BrokerImage): boolean {
  return isValidEpoch(request.previousBrokerEpoch, existing) || isValidEpoch(request.syncedBrokerEpoch, existing);
}

/** After several interrupted starts, the disks can have the epoch of any of them. */
function isValidEpoch(savedEpoch: number, existing: BrokerImage): boolean {
  return savedEpoch >= oldestValidEpoch(existing) && savedEpoch <= existing.epoch;
}

function oldestValidEpoch({ inheritedEpoch, epoch }: BrokerImage): number {
  return inheritedEpoch ?? epoch;
}

function inheritedEpochOf(request: BrokerRegistrationRequest, existing: BrokerImage): number | undefined {
  // A retry can arrive after the unfencing, and must not make the old epoch valid again.
  if (existing.incarnationId === request.incarnationId) return existing.inheritedEpoch;
  return hasCompleteLogs(request, existing) ? oldestValidEpoch(existing) : undefined;
}

/** No controller records a clean shutdown if all nodes stop together, or if the broker stops while it registers. */
function hasUnrecordedShutdown(request: BrokerRegistrationRequest, existing: BrokerImage): boolean {
  const isRecorded = existing.fenced && existing.inControlledShutdown;
  return !isRecorded && isValidEpoch(request.previousBrokerEpoch, existing);
}

function check(
  context: DecisionContext,
  request: BrokerRegistrationRequest,
  existing: BrokerImage | undefined,
): MaybeRejection {
  if (request.clusterId !== context.clusterId) {
    const detail = `Expected cluster ID ${context.clusterId}, but got cluster ID ${request.clusterId}`;
    return rejection(ErrorCode.INCONSISTENT_CLUSTER_ID, detail);
  }
  if (
    existing !== undefined &&
    existing.incarnationId !== request.incarnationId &&
    context.sessions.isLive(existing.id, existing.epoch, context.now)
  ) {
    const detail =
      `Another process with broker ID ${existing.id} has an active session. Check that node.id is unique. If ` +
      'the broker has just restarted, registration succeeds once the old session expires.';
    return rejection(ErrorCode.DUPLICATE_BROKER_REGISTRATION, detail);
  }
  return checkDirectories(context, request) ?? checkFeatures(context, request);
}

function checkDirectories(
  { image }: DecisionContext,
  { brokerId, logDirs }: BrokerRegistrationRequest,
): MaybeRejection {
  const invalid = (detail: string): MaybeRejection => rejection(ErrorCode.INVALID_REGISTRATION, detail);
  if (logDirs.length === 0) return invalid('No directories specified in request');
  const reserved = logDirs.find(isReservedDirectory);
  if (reserved !== undefined) return invalid(`Reserved directory ID in request: ${reserved}`);
  if (hasDuplicates(logDirs)) return invalid('Duplicate directory IDs in request');
  for (const other of image.cluster.brokers.values()) {
    const taken = other.id === brokerId ? undefined : logDirs.find((id) => other.logDirs.includes(id));
    if (taken !== undefined) return invalid(`Broker ${other.id} is already registered with directory ${taken}`);
  }
  return undefined;
}

function checkFeatures({ image }: DecisionContext, { brokerId, features }: BrokerRegistrationRequest): MaybeRejection {
  const detail = unsupportedFeature(image.features, features);
  return detail === undefined
    ? undefined
    : rejection(ErrorCode.UNSUPPORTED_VERSION, `Unable to register broker ${brokerId}: ${detail}`);
}

function registration(
  request: BrokerRegistrationRequest,
  brokerEpoch: number,
  existing: BrokerImage | undefined,
): RegisterBrokerRecord {
  const same = existing?.incarnationId === request.incarnationId ? existing : undefined;
  const inheritedEpoch = existing && inheritedEpochOf(request, existing);
  // The flag records the shutdown now, until the unfencing.
  const hasStoppedCleanly = existing !== undefined && hasUnrecordedShutdown(request, existing);
  return {
    type: 'registerBroker',
    brokerId: request.brokerId,
    incarnationId: request.incarnationId,
    brokerEpoch,
    endPoints: request.listeners.map(endpointOf),
    features: request.features.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minSupportedVersion,
      maxSupportedVersion,
    })),
    rack: request.rack,
    fenced: same?.fenced ?? true,
    inControlledShutdown: same?.inControlledShutdown ?? hasStoppedCleanly,
    logDirs: request.logDirs,
    cordonedLogDirs: same?.cordonedLogDirs ?? [],
    // A restart does not prove that a fault of the machine or its network is over.
    demotion: existing?.demotion ?? Demotion.NONE,
    ...(inheritedEpoch !== undefined && { inheritedEpoch }),
  };
}

/** Copies the endpoint fields of a listener in a registration request. */
export function endpointOf({ name, host, port, securityProtocol }: Endpoint): Endpoint {
  return { name, host, port, securityProtocol };
}
