/** Supported keys that are not in Kafka's table of broker settings. */

export const superUsersKey = 'super.users';

export const allowEveryoneKey = 'allow.everyone.if.no.acl.found';

/** The authorizer's keys. Kafka passes them to the authorizer without declaring them as broker settings. */
export const authorizerKeys: readonly string[] = [allowEveryoneKey, superUsersKey];
