/** The errors that the share group APIs have in common. */
import { shareVersionOf } from '@tidelog/coordinator';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { Operation } from '@tidelog/security';
import { authorizeGroup } from '../groups/group-authorization.ts';
import type { GroupDeps } from '../groups/group-deps.ts';

const disabled =
  'Share groups are disabled. Enable them with: tidelog cluster features upgrade --feature share.version=2';

const messages: ReadonlyMap<ErrorCode, string> = new Map([
  [ErrorCode.UNSUPPORTED_VERSION, disabled],
  [ErrorCode.NON_EMPTY_GROUP, 'The group has active members. Stop them, or wait until their sessions time out.'],
  [ErrorCode.GROUP_ID_NOT_FOUND, 'There is no share group with this ID.'],
  [ErrorCode.GROUP_MAX_SIZE_REACHED, 'The coordinator has no capacity for more groups (groups in max.state.bytes).'],
]);

/** Returns the `errorCode` and `errorMessage` fields of a response. */
export function errorFields(errorCode: ErrorCode): { errorCode: ErrorCode; errorMessage: string | null } {
  return { errorCode, errorMessage: messages.get(errorCode) ?? null };
}

export function isDisabled({ coordinator }: GroupDeps): boolean {
  return shareVersionOf(coordinator.image) === 0;
}

/** Returns NONE if share groups are enabled and the principal may perform the operation on the group. */
export function accessError(
  deps: GroupDeps,
  context: RequestContext,
  check: { readonly operation: Operation; readonly groupId: string },
): ErrorCode {
  if (isDisabled(deps)) return ErrorCode.UNSUPPORTED_VERSION;
  return authorizeGroup(deps.authorizer, context, check) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
}
