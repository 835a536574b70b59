import type { Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

export const Problem = Type.Object(
  {
    title: Type.String({ description: "Kafka's name of the error, or one of the API's own" }),
    status: Type.Integer(),
    detail: Type.String({ description: 'What happened, and what to do' }),
  },
  { description: 'Every answer that is not a success (RFC 9457)' },
);
export type Problem = Shape<typeof Problem>;
