import type { Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

const SignInMethod = Type.Enum(['password', 'token']);
export type SignInMethod = Shape<typeof SignInMethod>;

export const Problem = Type.Object(
  {
    title: Type.String({ description: 'The Kafka error code or an error code of the admin API' }),
    status: Type.Integer(),
    detail: Type.String({ description: 'An explanation of the error and how to fix it' }),
    methods: Type.Optional(Type.Array(SignInMethod, { description: 'With status 401, the accepted credentials' })),
  },
  { description: 'An error response in the problem details format (RFC 9457)' },
);
export type Problem = Shape<typeof Problem>;
