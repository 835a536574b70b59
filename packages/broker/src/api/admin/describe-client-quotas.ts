/**
 * Handles DescribeClientQuotas v0-1 (KIP-546), which returns the quotas of the entities that match a filter. A filter
 * has at most one component per entity type. A strict filter excludes an entity if it has a type that the filter omits.
 */
import type { MetadataImage, QuotaEntity } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeClientQuotas, ErrorCode, type Rejection, type RequestOf } from '@tidelog/protocol';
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
      const errorMessage = `${context.principal} does not have DESCRIBE_CONFIGS permission on the cluster.`;
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage, entries: null };
    }
    const rejection = rejectionOf(components);
    if (rejection !== undefined) return { ...rejection, entries: null };
    const entries = [];
    // A strict filter without components matches nothing, because every entity has at least one type.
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

function rejectionOf(components: readonly Component[]): Rejection | undefined {
  const types = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('The entity type must not be empty.');
    if (types.has(entityType)) return invalid(`The filter contains entity type ${entityType} more than once.`);
    if (!entityTypes.has(entityType)) {
      const errorMessage = `Unknown entity type ${entityType}: expected one of ${[...entityTypes].join(', ')}.`;
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
    }
    types.add(entityType);
    if (matchType < matchTypes.exact || matchType > matchTypes.any) return invalid(`Unknown match type ${matchType}.`);
    if ((matchType === matchTypes.exact) !== (match !== null)) {
      return invalid(
        `The ${entityType} filter must have a name for an exact match, and no name for other match types.`,
      );
    }
  }
  return types.has('ip') && types.size > 1
    ? invalid('The ip entity type cannot be combined with other types.')
    : undefined;
}

function invalid(errorMessage: string): Rejection {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
