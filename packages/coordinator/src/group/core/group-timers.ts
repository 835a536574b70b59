/** The step context and timer callback types of the group coordinator. */
import type { Turn } from '../../runtime/core/turn.ts';
import type { GroupRecord } from './group-records.ts';

/** A callback that runs when a timer expires. */
export type OnDue = (turn: GroupTurn) => void;

export type GroupTurn = Turn<GroupRecord>;
