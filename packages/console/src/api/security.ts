/** The admin API's schemas for ACLs, SCRAM users and client quotas. */
import { count, oneOf, textOrNull, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';
import { aclOperations, aclResourceTypes, scramMechanisms } from '../core/security-names.ts';

const closed = { additionalProperties: false } as const;
const name = Type.String({ minLength: 1, maxLength: 1024 });

const AclView = Type.Object(
  {
    principal: name,
    permission: oneOf(['ALLOW', 'DENY']),
    operation: oneOf(aclOperations),
    resourceType: oneOf(aclResourceTypes),
    patternType: oneOf(['LITERAL', 'PREFIXED']),
    resourceName: name,
    host: name,
  },
  closed,
);
export type AclView = Shape<typeof AclView>;

export const AclChange = Type.Object({ acls: Type.Array(AclView, { minItems: 1, maxItems: 100 }) }, closed);
export type AclChange = Shape<typeof AclChange>;

export const AclQuery = Type.Object({
  principal: Type.Optional(
    Type.String({ description: 'Return only the ACLs of exactly this principal and of User:*' }),
  ),
  text: Type.Optional(Type.String({ description: 'Return only ACLs whose principal or resource name contains this' })),
});
export type AclQuery = Shape<typeof AclQuery>;

export const AclPage = Type.Object({
  isEnabled: Type.Boolean({ description: 'False if no authorizer is configured, so that all requests are allowed' }),
  acls: Type.Array(AclView, { description: 'Up to 1000 ACLs, sorted by principal' }),
  omitted: count('The number of further matching ACLs'),
});
export type AclPage = Shape<typeof AclPage>;

export const TopicAccessView = Type.Object({
  isEnabled: AclPage.properties.isEnabled,
  principals: Type.Array(
    Type.Object({
      principal: Type.String({ description: '`User:*` stands for every principal that is not listed' }),
      host: Type.String({ description: '`*` stands for every host that is not listed for the principal' }),
      operations: Type.Array(oneOf(aclOperations), { description: 'The operations that the authorizer allows' }),
    }),
  ),
  acls: Type.Array(AclView, { description: 'Up to 1000 of the literal, prefixed and wildcard ACLs of the topic' }),
  omitted: count('The number of further ACLs, whose principals and hosts may be missing'),
});
export type TopicAccessView = Shape<typeof TopicAccessView>;

const mechanism = oneOf(scramMechanisms);

export const UserView = Type.Object({
  user: Type.String(),
  credentials: Type.Array(Type.Object({ mechanism, iterations: count() })),
});
export type UserView = Shape<typeof UserView>;

export const NewCredential = Type.Object({ password: name, mechanism }, closed);
export type NewCredential = Shape<typeof NewCredential>;

const entityName = Type.Optional(textOrNull('A name, or null for the default entity'));
const rate = Type.Optional(Type.Unsafe<number | null>({ type: ['number', 'null'] }));

export const QuotaView = Type.Object(
  {
    entity: Type.Object({ user: entityName, clientId: entityName, ip: entityName }, { ...closed, minProperties: 1 }),
    quotas: Type.Object(
      {
        producer_byte_rate: rate,
        consumer_byte_rate: rate,
        request_percentage: rate,
        controller_mutation_rate: rate,
        connection_creation_rate: rate,
      },
      { ...closed, description: 'In a change, null removes a quota, and an omitted quota keeps its value' },
    ),
  },
  closed,
);
export type QuotaView = Shape<typeof QuotaView>;
