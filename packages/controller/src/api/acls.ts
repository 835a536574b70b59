/** Handles DescribeAcls, CreateAcls and DeleteAcls v1-3, which require DESCRIBE or ALTER on the cluster. */
import { handler } from '@tidelog/net';
import { CreateAcls, DeleteAcls, DescribeAcls } from '@tidelog/protocol';
import { describeAclsResponse, rejectAclRequest } from '@tidelog/security';
import { decideCreateAcls, type CreateAclsResponse } from '../core/decisions/security/create-acls.ts';
import { decideDeleteAcls, type DeleteAclsResponse } from '../core/decisions/security/delete-acls.ts';
import { pipelined, type ControllerDeps } from './controller-deps.ts';

export const describeAcls = handler(
  DescribeAcls,
  [1, 3],
  ({ authorizer, controller }: ControllerDeps, request, context) =>
    describeAclsResponse({ authorizer, acls: () => controller.image.acls.values() }, request, context),
  { ...pipelined, large: true },
);

export const createAcls = handler(
  CreateAcls,
  [1, 3],
  ({ controller, authorizer }: ControllerDeps, request, context) => {
    const reject = (error: CreateAclsResponse['results'][number]): CreateAclsResponse => {
      return { results: request.creations.map(() => error) };
    };
    return controller.writeInSteps(
      function* (state) {
        const rejected = rejectAclRequest(authorizer, context, 'ALTER');
        return rejected === undefined
          ? yield* decideCreateAcls(state, request)
          : { records: [], response: reject(rejected) };
      },
      (errorCode, errorMessage) => reject({ errorCode, errorMessage }),
      context,
    );
  },
  pipelined,
);

export const deleteAcls = handler(
  DeleteAcls,
  [1, 3],
  ({ controller, authorizer }: ControllerDeps, request, context) => {
    const reject = (error: CreateAclsResponse['results'][number]): DeleteAclsResponse => {
      return { filterResults: request.filters.map(() => ({ ...error, matchingAcls: [] })) };
    };
    return controller.writeInSteps(
      function* (state) {
        const rejected = rejectAclRequest(authorizer, context, 'ALTER');
        return rejected === undefined
          ? yield* decideDeleteAcls(state, request)
          : { records: [], response: reject(rejected) };
      },
      (errorCode, errorMessage) => reject({ errorCode, errorMessage }),
      context,
    );
  },
  { ...pipelined, large: true },
);
