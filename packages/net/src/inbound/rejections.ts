/** Finds the errors in a response that a retry cannot fix, so that a person must change the client or the cluster. */
import { ErrorCode, errorName, isRetriable, type ErrorName, type Fields } from '@tidelog/protocol';

type Struct = Readonly<Record<string, unknown>>;

/** The non-retriable errors that healthy applications receive, from any API or from the named one. */
const routineErrors: ReadonlySet<string> = new Set<ErrorName | `${string} ${ErrorName}`>([
  // The member joins its group again, or the record is delivered again.
  'MEMBER_ID_REQUIRED',
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'FENCED_MEMBER_EPOCH',
  'STALE_MEMBER_EPOCH',
  'INVALID_RECORD_STATE',
  // The client corrects its own state, for example after a leader change.
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'OFFSET_OUT_OF_RANGE',
  'OPERATION_NOT_ATTEMPTED',
  'REBOOTSTRAP_REQUIRED',
  'UNKNOWN_SUBSCRIPTION_ID',
  // The client checks whether a resource exists, or creates it if it is missing.
  'TOPIC_ALREADY_EXISTS',
  'CreatePartitions INVALID_PARTITIONS',
  'GROUP_ID_NOT_FOUND',
  'TRANSACTIONAL_ID_NOT_FOUND',
  'RESOURCE_NOT_FOUND',
  'NO_REASSIGNMENT_IN_PROGRESS',
  // The client checks for an optional feature or permission.
  'ApiVersions UNSUPPORTED_VERSION',
  'ConsumerGroupDescribe UNSUPPORTED_VERSION',
  'DescribeAcls SECURITY_DISABLED',
  'DescribeDelegationToken DELEGATION_TOKEN_AUTH_DISABLED',
  'DescribeConfigs TOPIC_AUTHORIZATION_FAILED',
]);

const nameFields = ['name', 'topic', 'topicName', 'resourceName', 'groupId', 'transactionalId', 'key', 'topicId'];

/** The arrays of structs in a message, each with those in its elements. */
export type StructLists = readonly { readonly name: string; readonly lists: StructLists }[];

export function structListsOf(fields: Fields): StructLists {
  return Object.entries(fields).flatMap(([name, { element }]) =>
    element?.fields === undefined ? [] : { name, lists: structListsOf(element.fields) },
  );
}

export interface RejectedItem {
  readonly error: string;
  /** The group, transactional ID or queue of the request, and the item's own name, as in `billing, orders-3`. */
  readonly resource: string | undefined;
  readonly reason: string | undefined;
}

export type TopicNameOf = (topicId: string) => string | undefined;

/** Collects the first rejected item for each error code in the response to one request. */
export class Rejections {
  readonly #api: string;
  readonly #subject: unknown;
  readonly #topicNameOf: TopicNameOf | undefined;
  #items: RejectedItem[] | undefined;
  #hasRetriableError = false;

  constructor(api: string, request: unknown, topicNameOf?: TopicNameOf) {
    const { groupId, transactionalId, v3AndBelowTransactionalId, queue } = request as Struct;
    this.#api = api;
    this.#topicNameOf = topicNameOf;
    this.#subject = groupId ?? transactionalId ?? v3AndBelowTransactionalId ?? queue;
  }

  get items(): readonly RejectedItem[] | undefined {
    return this.#items;
  }

  /** True if the response also has an error that a retry can fix. */
  get hasRetriableError(): boolean {
    return this.#hasRetriableError;
  }

  /** Visits a struct and the elements of its `lists`, at any depth. */
  search(struct: unknown, lists: StructLists, parent = struct): void {
    this.visit(struct as Struct, parent as Struct);
    for (const list of lists) {
      const elements = (struct as Struct)[list.name];
      if (Array.isArray(elements)) for (const element of elements) this.search(element, list.lists, struct);
    }
  }

  visit(item: Struct, parent: Struct): void {
    const code = (item['errorCode'] || item['partitionErrorCode'] || item['acknowledgeErrorCode']) as number;
    if (!code) return;
    // Kafka classifies CORRUPT_MESSAGE as retriable, but a retry has the same bytes.
    if (isRetriable(code) && code !== ErrorCode.CORRUPT_MESSAGE) {
      this.#hasRetriableError = true;
      return;
    }
    const error = errorName(code);
    if (routineErrors.has(error) || routineErrors.has(`${this.#api} ${error}`)) return;
    if (this.#items?.some((one) => one.error === error) === true) return;
    const key = [item, parent].flatMap((one) => nameFields.map((field) => one[field])).find(Boolean);
    const name = (typeof key === 'string' && this.#topicNameOf?.(key)) || key;
    const partition = item['partitionIndex'] ?? item['index'] ?? item['partition'];
    const names = new Set([this.#subject, partition === undefined ? name : [name, partition].join('-')]);
    // The message about an invalid setting could quote a secret.
    const reason = !this.#api.endsWith('AlterConfigs') && (item['errorMessage'] ?? item['acknowledgeErrorMessage']);
    const resource = limited([...names].filter(Boolean).join(', '));
    (this.#items ??= []).push({ error, resource, reason: limited(reason) });
  }
}

/** Truncates a text that the client can choose. */
export function limited(text: unknown): string | undefined {
  return typeof text === 'string' && text !== '' ? text.slice(0, 300) : undefined;
}
