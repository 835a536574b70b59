/** The group coordinator's types for timer callbacks and for the context in which it handles an input. */
import type { StepContext } from '../../runtime/core/step-context.ts';
import type { GroupRecord } from './group-records.ts';

/** A callback that runs when a timer expires. */
export type OnDue = (ctx: GroupContext) => void;

export type GroupContext = StepContext<GroupRecord>;
