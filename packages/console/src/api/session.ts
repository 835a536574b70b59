import type { Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

export const SessionView = Type.Object({
  principal: Type.String({ description: 'The principal that requests are authorized as, such as User:alice' }),
});
export type SessionView = Shape<typeof SessionView>;

export const NewSession = Type.Object({
  token: Type.String({ description: 'The bearer token of the session. It is valid only on this broker' }),
});
export type NewSession = Shape<typeof NewSession>;
