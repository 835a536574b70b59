/** The dependencies shared by the handlers of the group APIs. */
import type { GroupCoordinator } from '@tidelog/coordinator';
import type { MetadataImage } from '@tidelog/metadata';
import type { Authorizer } from '@tidelog/security';
import type { ShareStateService } from '../share-state-service.ts';

export interface GroupDeps {
  readonly coordinator: GroupCoordinator;
  readonly image: () => MetadataImage;
  readonly shareState: ShareStateService;
  readonly authorizer: Authorizer;
}
