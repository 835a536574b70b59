/**
 * Handles DescribeAcls v1-3 from the local metadata image. Requests that change ACLs are forwarded to the controller.
 */
import type { MetadataImage } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeAcls } from '@tidelog/protocol';
import { describeAclsResponse, type Authorizer } from '@tidelog/security';

export interface DescribeAclsDeps {
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
}

export const describeAcls = handler(
  DescribeAcls,
  [1, 3],
  ({ image, authorizer }: DescribeAclsDeps, request, context) =>
    describeAclsResponse({ authorizer, acls: () => image().acls.values() }, request, context),
  { large: true },
);
