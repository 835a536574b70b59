/** One step of the group coordinator, and the timer callbacks that run in one. */
import type { Turn } from '../../runtime/core/turn.ts';
import type { GroupRecord } from './group-records.ts';

/** What happens when a timer is due. */
export type OnDue = (turn: GroupTurn) => void;

export type GroupTurn = Turn<GroupRecord>;
