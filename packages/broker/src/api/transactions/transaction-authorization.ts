/** The authorization check shared by the transaction APIs. */
import type { AuthorizationContext, Authorizer, Operation, Purpose } from '@tidelog/security';

interface OnTransaction {
  readonly operation: Operation;
  readonly transactionalId: string;
  readonly purpose?: Purpose;
}

export function authorizeTransaction(
  authorizer: Authorizer,
  context: AuthorizationContext,
  { operation, transactionalId: name, purpose }: OnTransaction,
): boolean {
  return authorizer.allowsAll || authorizer.authorize(context, operation, { type: 'TRANSACTIONAL_ID', name }, purpose);
}
