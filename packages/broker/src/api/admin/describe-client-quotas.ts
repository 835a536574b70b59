/**
 * DescribeClientQuotas v0-1 (KIP-546): the quotas of the entities that a filter matches. A filter has one component for
 * each type of entity; a strict one matches only entities that have no other type.
 */
import type { MetadataImage, QuotaEntity } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeClientQuotas, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';

export interface DescribeClientQuotasDeps {
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
}

type Component = RequestOf<typeof DescribeClientQuotas>['components'][number];

const matchTypes = { exact: 0, default: 1, any: 2 } as const;
const entityTypes: ReadonlySet<string> = new Set(['user', 'client-id', 'ip']);

export const describeClientQuotas = handler(
  DescribeClientQuotas,
  [0, 1],
  ({ image, authorizer }: DescribeClientQuotasDeps, { components, strict }, context) => {
    if (!authorizer.authorize(context, 'DESCRIBE_CONFIGS', clusterResource)) {
      const errorMessage = `${context.principal} is not allowed DESCRIBE_CONFIGS on the cluster.`;
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage, entries: null };
    }
    const rejection = rejectionOf(components);
    if (rejection !== undefined) return { ...rejection, entries: null };
    const entries = [];
    // A strict filter without components asks for entities of no type, of which there are none.
    for (const { entity, values } of image().clientQuotas.entities.values()) {
      if (strict && entity.length !== components.length) continue;
      if (!components.every((component) => matches(entity, component))) continue;
      entries.push({ entity, values: Array.from(values, ([key, value]) => ({ key, value })) });
    }
    return { errorCode: ErrorCode.NONE, errorMessage: null, entries };
  },
  { large: true },
);

function matches(entity: readonly QuotaEntity[], { entityType, matchType, match }: Component): boolean {
  const part = entity.find((one) => one.entityType === entityType);
  return part !== undefined && (matchType === matchTypes.any || part.entityName === match);
}

interface Rejection {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

function rejectionOf(components: readonly Component[]): Rejection | undefined {
  const types = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('An entity type is empty.');
    if (types.has(entityType)) return invalid(`The filter names the entity type ${entityType} more than once.`);
    if (!entityTypes.has(entityType)) {
      const errorMessage = `There is no entity type ${entityType}: there are ${[...entityTypes].join(', ')}.`;
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
    }
    types.add(entityType);
    if (matchType < matchTypes.exact || matchType > matchTypes.any) return invalid(`Unknown match type ${matchType}.`);
    if ((matchType === matchTypes.exact) !== (match !== null)) {
      return invalid(`The filter for ${entityType} needs a name to match exactly, and takes none otherwise.`);
    }
  }
  return types.has('ip') && types.size > 1 ? invalid('An ip goes with no other entity type.') : undefined;
}

function invalid(errorMessage: string): Rejection {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
