/** Keys that have a meaning although they are not in Kafka's table of broker settings. */

export const superUsersKey = 'super.users';

export const allowEveryoneKey = 'allow.everyone.if.no.acl.found';

/** Keys of the authorizer, which Kafka hands on without knowing them. */
export const authorizerKeys: readonly string[] = [allowEveryoneKey, superUsersKey];
