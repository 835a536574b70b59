import type { Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

export const Problem = Type.Object(
  {
    title: Type.String({ description: 'The Kafka error code or an error code of the admin API' }),
    status: Type.Integer(),
    detail: Type.String({ description: 'An explanation of the error and how to fix it' }),
  },
  { description: 'An error response in the problem details format (RFC 9457)' },
);
export type Problem = Shape<typeof Problem>;
