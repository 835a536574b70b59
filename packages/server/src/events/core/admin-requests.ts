/** Decides which requests are administrative changes, and describes them without their secrets. */
import { ConfigResourceType, isSecretKey } from '@tidelog/config';
import { zeroUuid } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import {
  aclCodeName,
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  ErrorCode,
  errorName,
  QueueAction,
  type AlterQueue,
  type LeaveGroup,
  type OffsetCommit,
  type RequestOf,
  type RestoreTopic,
} from '@tidelog/protocol';

type Fields = Readonly<Record<string, unknown>>;
type RequestItem = Partial<{ resourceType: number; topicId: string; name: string }>;

interface Outcome {
  readonly errors: readonly string[];
  readonly errorCodes: ReadonlySet<number>;
  readonly isApplied: boolean;
  /** By resource name, whether all of its results succeeded. */
  readonly succeeded: ReadonlyMap<string | undefined, boolean>;
}

const unlessDryRun = ({ validateOnly }: Fields): boolean => validateOnly !== true;

type IsChange = (request: never, context: RequestContext) => boolean;

/** An API with one of these verbs in its name is audited, so that a new API is audited by default. */
const changingApis = /Accept|AddRaft|Alter|Create|Delete|Elect|Expire|Promote|Remove|Renew|Unregister|Update/;
const nodeApis = new Set(['AlterPartition', 'AlterLogPointers', 'DeleteShareGroupState', 'UpdateRaftVoter']);

/** Applications, tools and brokers also send these requests in their ordinary work. */
const mixedApis: Readonly<Record<string, IsChange>> = {
  RestoreTopic: ({ offsetsOnly }: RequestOf<typeof RestoreTopic>) => !offsetsOnly,
  AlterQueue: ({ action }: RequestOf<typeof AlterQueue>) =>
    action !== QueueAction.CANCEL && action !== QueueAction.RESCHEDULE,
  LeaveGroup: ({ members }: RequestOf<typeof LeaveGroup>) => members.some(({ memberId }) => memberId === ''),
  OffsetCommit: (request: RequestOf<typeof OffsetCommit>) => request.generationIdOrMemberEpoch < 0,
  WriteTxnMarkers: (_, { isPrivileged, clientId }) => !(isPrivileged && /^broker-\d+-/.test(clientId ?? '')),
};

/** Returns the function that selects an API's administrative changes, or undefined if the API has none. */
export function changeFilterOf(api: string): IsChange | undefined {
  return mixedApis[api] ?? (changingApis.test(api) && !nodeApis.has(api) ? unlessDryRun : undefined);
}

const codeNames: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  action: QueueAction,
  configOperation: { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 },
  electionType: { PREFERRED: 0, UNCLEAN: 1 },
  operation: AclOperationCode,
  patternTypeFilter: AclPatternType,
  permissionType: AclPermissionType,
  resourcePatternType: AclPatternType,
  resourceType: AclResourceType,
  resourceTypeFilter: AclResourceType,
};
const omittedFields = new Set(['committedMetadata', 'timeoutMs', 'validateOnly', 'topicId']);
const maxListItems = 200;
const maxNames = 5;

/**
 * Copies a request for the log, with names instead of codes and topic IDs. The protocol carries secrets only as bytes
 * and as configuration values, so the copy omits all bytes and hides the values of sensitive or unknown keys. It also
 * hides those of rejected resources, because a rejected value can be anything, such as a misplaced password.
 */
export function describeRequest(request: Fields, { topics }: MetadataImage, outcome: Outcome): Fields {
  let remaining = maxListItems;
  const copy = (value: unknown, parentType: number, owner?: string): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) {
      const items: unknown[] = [];
      while (items.length < value.length && remaining-- > 0) items.push(copy(value[items.length], parentType, owner));
      return items.length === value.length ? items : [...items, `... (${value.length - items.length} more)`];
    }
    const { resourceType = parentType, topicId = zeroUuid, name } = value as RequestItem;
    const fields: Record<string, unknown> = {};
    for (const [key, field] of Object.entries(value)) {
      if (field instanceof Uint8Array || omittedFields.has(key)) continue;
      const codes = key === 'resourceType' && 'configs' in value ? ConfigResourceType : codeNames[key];
      fields[key] = (codes && aclCodeName(codes, field as number)) ?? copy(field, resourceType, nameOf(value));
    }
    if (topicId !== zeroUuid) fields['name'] = topics.getById(topicId)?.name ?? topicId;
    const isSetting = typeof fields['value'] === 'string' && resourceType !== ConfigResourceType.BROKER_LOGGER;
    const isRejected = outcome.errors.length > 0 && outcome.succeeded.get(owner) !== true;
    if (isSetting && (isRejected || isSecretKey(resourceType, name ?? ''))) fields['value'] = '(hidden)';
    return fields;
  };
  return copy(request, ConfigResourceType.TOPIC) as Fields;
}

/** Returns the names of the first resources in a request. */
export function namesIn(request: Fields): string {
  const names = [request, ...Object.values(request).filter(Array.isArray).flat()].flatMap((one) => nameOf(one) || []);
  return [...new Set(names.slice(0, maxNames)), ...(names.length > maxNames ? ['...'] : [])].join(', ');
}

function nameOf(item: unknown): string | undefined {
  const { name, resourceName, groupId, topic, queue } = item as Fields;
  return [item, name, resourceName, groupId, topic, queue].find((one) => typeof one === 'string');
}

/** Returns a response's first error codes, and whether any item succeeded. Error messages could quote a secret. */
export function outcomeOf(response: Fields): Outcome {
  const errors = new Set<string>();
  const errorCodes = new Set<number>();
  const succeeded = new Map<string | undefined, boolean>();
  let isApplied = false;
  /** Returns true if the item or one of its children has an error code. Only the innermost codes prove a success. */
  const visit = (item: Fields, parentName?: string): boolean => {
    const name = nameOf(item) ?? parentName;
    const children = Object.values(item).filter(Array.isArray).flat() as Fields[];
    const hasResults = children.filter((child) => visit(child, name)).length > 0;
    const { errorCode } = item;
    if (typeof errorCode !== 'number') return hasResults;
    if (name !== undefined) succeeded.set(name, errorCode === ErrorCode.NONE && succeeded.get(name) !== false);
    if (errorCode !== ErrorCode.NONE) errorCodes.add(errorCode);
    if (errorCode === ErrorCode.NONE) isApplied ||= !hasResults;
    else if (errors.size < maxNames) errors.add(name ? `${name}: ${errorName(errorCode)}` : errorName(errorCode));
    return true;
  };
  visit(response);
  return { errors: [...errors], errorCodes, isApplied, succeeded };
}

/** Kafka also calls other errors retriable, such as an unknown topic, but admin clients report those to the caller. */
const temporaryErrors: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
]);

/** Returns true if nothing was applied and the client retries the request, so that the change has not failed yet. */
export function isRetried(api: string, { errorCodes, isApplied }: Outcome): boolean {
  // A client sends AlterQueue only for a queue in its metadata, which can be ahead of the leader's.
  const isNewQueue = (code: number): boolean => api === 'AlterQueue' && code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return (
    !isApplied && errorCodes.size > 0 && [...errorCodes].every((code) => temporaryErrors.has(code) || isNewQueue(code))
  );
}
