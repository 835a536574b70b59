/** Handles the requests that read ACLs and SCRAM credentials. */
import type { MetadataImage } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeAcls, DescribeUserScramCredentials, ErrorCode } from '@tidelog/protocol';
import { clusterResource, describeAclsResponse, type Authorizer } from '@tidelog/security';
import { firstOfEach } from '../../requests/duplicate-items.ts';

interface DescribeSecurityDeps {
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
}

/**
 * Handles DescribeAcls v1-3 from the local metadata image. Requests that change ACLs are forwarded to the controller.
 */
export const describeAcls = handler(
  DescribeAcls,
  [1, 3],
  ({ image, authorizer }: DescribeSecurityDeps, request, context) =>
    describeAclsResponse({ authorizer, acls: () => image().acls.values() }, request, context),
  { large: true },
);

interface Info {
  readonly mechanism: number;
  readonly iterations: number;
}

const rejected = {
  twice: { errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage: 'The user appears more than once in the request.' },
  unknown: { errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: 'The user has no SCRAM credentials.' },
} as const;

/** Handles DescribeUserScramCredentials v0 (KIP-554). It returns mechanisms and iterations, never salts or keys. */
export const describeUserScramCredentials = handler(
  DescribeUserScramCredentials,
  [0, 0],
  ({ image, authorizer }: DescribeSecurityDeps, { users }, context) => {
    if (!authorizer.authorize(context, 'DESCRIBE', clusterResource)) {
      const errorMessage = `${context.principal} does not have DESCRIBE permission on the cluster.`;
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage, results: [] };
    }
    const known = new Map<string, Info[]>();
    for (const [, { name, mechanism, iterations }] of image().scram.credentials) {
      known.set(name, [...(known.get(name) ?? []), { mechanism, iterations }]);
    }
    const requested = users === null || users.length === 0 ? Array.from(known.keys(), (name) => ({ name })) : users;
    const { distinct, repeated } = firstOfEach(requested, ({ name }) => name);
    const results = distinct.map((user) => {
      const credentialInfos = known.get(user.name) ?? [];
      if (repeated.has(user)) return { user: user.name, ...rejected.twice, credentialInfos: [] };
      if (credentialInfos.length === 0) return { user: user.name, ...rejected.unknown, credentialInfos };
      return { user: user.name, errorCode: ErrorCode.NONE, errorMessage: null, credentialInfos };
    });
    return { errorCode: ErrorCode.NONE, errorMessage: null, results };
  },
  { large: true },
);
