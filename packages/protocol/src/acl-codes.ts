/**
 * The numeric codes of ACL resource types, pattern types, operations and permission types, as used in requests and
 * metadata records. ANY and MATCH are valid only in filters.
 */
export const AclResourceType = {
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

export const AclPatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;

export const AclOperationCode = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

export const AclPermissionType = { ANY: 1, DENY: 2, ALLOW: 3 } as const;

/** An operation that can be authorized on a resource. */
export type AclOperation = Exclude<keyof typeof AclOperationCode, 'ANY' | 'ALL'>;

/** Returns the name that has this code in one of the tables above, or undefined if the code is unknown. */
export function aclCodeName<Name extends string>(
  codes: Readonly<Record<Name, number>>,
  code: number,
): Name | undefined {
  return (Object.keys(codes) as Name[]).find((name) => codes[name] === code);
}

const operationsOn = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DESCRIBE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'ALTER', 'DESCRIBE'],
} as const;

/** Returns the `authorizedOperations` bit field: one bit per allowed operation that applies to the resource type. */
export function authorizedBits(
  type: keyof typeof operationsOn,
  isAllowed: (operation: AclOperation) => boolean,
): number {
  return operationsOn[type].reduce((bits, one) => (isAllowed(one) ? bits | (1 << AclOperationCode[one]) : bits), 0);
}
