/**
 * Applies AlterClientQuotas (KIP-546): quotas per user, client ID, both, or IP address. The changes to each entity are
 * atomic.
 */
import { quotaEntityKey, sortedEntity, type MetadataRecord, type QuotaEntity } from '@tidelog/metadata';
import {
  checkNameLength,
  ErrorCode,
  type AlterClientQuotas,
  type Rejection,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { DecisionContext, SteppedDecision } from '../../decision.ts';
import { duplicatesOf, hasDuplicates, mapEach } from '../../lists.ts';
import { quotaBytes } from '../../metadata-limits.ts';
import { rejection, type MaybeRejection } from '../../rejection.ts';

export type AlterClientQuotasRequest = RequestOf<typeof AlterClientQuotas>;
type Entry = AlterClientQuotasRequest['entries'][number];

type AlterClientQuotasResponse = ResponseInputOf<typeof AlterClientQuotas>;

interface QuotaKind {
  readonly isWhole: boolean;
  readonly max: number;
}

/** The quota keys for user and client ID entities, with their value constraints. */
const clientQuotas: ReadonlyMap<string, QuotaKind> = new Map([
  ['producer_byte_rate', { isWhole: true, max: 2 ** 63 }],
  ['consumer_byte_rate', { isWhole: true, max: 2 ** 63 }],
  ['request_percentage', { isWhole: false, max: Number.MAX_VALUE }],
  ['controller_mutation_rate', { isWhole: false, max: Number.MAX_VALUE }],
]);
const ipQuotas: ReadonlyMap<string, QuotaKind> = new Map([
  ['connection_creation_rate', { isWhole: true, max: 2 ** 31 - 1 }],
]);

export function* decideAlterClientQuotas(
  { image, budget }: DecisionContext,
  request: AlterClientQuotasRequest,
): SteppedDecision<AlterClientQuotasResponse> {
  const records: MetadataRecord[] = [];
  const repeated = duplicatesOf(yield* mapEach(request.entries, ({ entity }) => quotaEntityKey(entity)));
  const entries = yield* mapEach(request.entries, (entry): AlterClientQuotasResponse['entries'][number] => {
    // As in Kafka, the response lists `client-id` before `user`, whatever their order in the request.
    const entity = sortedEntity(entry.entity);
    const current = image.clientQuotas.get(entity)?.values;
    const isNew = current === undefined && entry.ops.some(({ remove }) => !remove);
    const failure = repeated.has(quotaEntityKey(entity))
      ? invalid('The quota entity appears more than once in the request.')
      : (check(entry) ?? budget.take('client_quotas', isNew ? quotaBytes(entity) : 0));
    if (failure !== undefined) return { ...failure, entity };
    for (const { key, value, remove } of request.validateOnly ? [] : entry.ops) {
      const isSame = remove ? current?.has(key) !== true : current?.get(key) === value;
      if (!isSame) records.push({ type: 'clientQuota', entity, key, value: remove ? 0 : value, remove });
    }
    return { errorCode: ErrorCode.NONE, errorMessage: null, entity };
  });
  return { records, response: { entries } };
}

function check({ entity, ops }: Entry): MaybeRejection {
  const quotas = quotasOf(entity);
  if ('errorCode' in quotas) return quotas;
  if (hasDuplicates(ops.map(({ key }) => key))) return invalid('A quota key appears more than once for the entity.');
  for (const { key, value, remove } of ops) {
    const kind = quotas.get(key);
    if (kind === undefined) return invalid(`Invalid configuration key ${key}`);
    if (remove) continue;
    if (!(value > 0)) return invalid(`Quota ${key} must be greater than 0`);
    if (value > kind.max) return invalid(`Quota ${key} must not be greater than ${kind.max}`);
    if (kind.isWhole && !Number.isInteger(Math.round(value * 1e6) / 1e6)) {
      return invalid(`Quota ${key} must be a whole number`);
    }
  }
  return undefined;
}

function quotasOf(entity: readonly QuotaEntity[]): ReadonlyMap<string, QuotaKind> | Rejection {
  if (entity.length === 0) return invalid('Invalid empty client quota entity');
  if (hasDuplicates(entity.map(({ entityType }) => entityType))) {
    return invalid('Invalid client quota entity: an entity type appears more than once');
  }
  for (const { entityType, entityName } of entity) {
    if (!['user', 'client-id', 'ip'].includes(entityType))
      return invalid(`Unhandled client quota entity type: ${entityType}`);
    if (entityName === '') return invalid(`Empty ${entityType} not supported`);
    const tooLong = checkNameLength(entityType === 'user' ? 'user name' : 'client ID', entityName);
    if (tooLong !== undefined) return tooLong;
  }
  const ip = entity.find(({ entityType }) => entityType === 'ip');
  if (ip === undefined) return clientQuotas;
  if (entity.length > 1) return invalid('Invalid quota entity: ip cannot be combined with user or client-id');
  return ip.entityName === null || isAddress(ip.entityName) ? ipQuotas : invalid(`${ip.entityName} is not a valid IP`);
}

/** Returns true for an IPv4 or IPv6 literal. Host names are not accepted, because their addresses can change. */
function isAddress(text: string): boolean {
  const ipv4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(text);
  if (ipv4 !== null) return ipv4.slice(1).every((part) => Number(part) <= 255);
  return text.includes(':') && /^[0-9a-fA-F:.]{2,45}$/.test(text);
}

function invalid(detail: string): Rejection {
  return rejection(ErrorCode.INVALID_REQUEST, detail);
}
