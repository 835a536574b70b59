/** The dependencies shared by the handlers of the group APIs. */
import type { GroupCoordinator } from '@tidelog/coordinator';
import type { RateLimitedLog } from '@tidelog/core';
import type { Authorizer } from '@tidelog/security';

export interface GroupDeps {
  readonly coordinator: GroupCoordinator;
  readonly log: RateLimitedLog;
  readonly authorizer: Authorizer;
}
