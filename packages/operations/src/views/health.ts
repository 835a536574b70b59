/** The schema of a finding of the health model, as `tidelog doctor`, the console and `/readyz` report it. */
import { Type } from 'typebox';
import { oneOf, type Shape } from './shape.ts';

export const Finding = Type.Object({
  cause: Type.String({
    description: 'A stable identifier such as no-quorum. See docs/operate/monitoring.md for the list',
  }),
  severity: oneOf(
    ['error', 'unknown', 'warning', 'info'],
    'error: something has failed. unknown: part of the state could not be read. warning: clients are delayed, or ' +
      'a failure is likely. info: an observation that can be normal',
  ),
  problem: Type.String(),
  withoutLag: Type.Optional(
    Type.String({ description: 'The problem without its lag, for views that show a newer one' }),
  ),
  remedy: Type.String({ description: 'The recommended fix' }),
  nodeId: Type.Optional(Type.Integer({ description: 'The node that has the problem' })),
  group: Type.Optional(Type.String({ description: 'The consumer group that has the problem' })),
});
export type Finding = Shape<typeof Finding>;
