/** Authorization checks shared by the group APIs. */
import type { AuthorizationContext, Authorizer, Operation, Purpose } from '@tidelog/security';

interface OnGroup {
  readonly operation: Operation;
  readonly groupId: string;
  readonly purpose?: Purpose;
}

export function mayOnGroup(authorizer: Authorizer, context: AuthorizationContext, asked: OnGroup): boolean {
  const { operation, groupId: name, purpose } = asked;
  return authorizer.allowsAll || authorizer.authorize(context, operation, { type: 'GROUP', name }, purpose);
}

interface OnTopic {
  readonly operation: Operation;
  readonly topic: string;
  readonly purpose?: Purpose;
}

export function mayOnTopic(authorizer: Authorizer, context: AuthorizationContext, asked: OnTopic): boolean {
  const { operation, topic: name, purpose } = asked;
  return authorizer.allowsAll || authorizer.authorize(context, operation, { type: 'TOPIC', name }, purpose);
}
