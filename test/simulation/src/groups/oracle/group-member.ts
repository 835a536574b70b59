/** Identifies one run of a consumer process in the invariant checks. */
export interface GroupMember {
  readonly groupId: string;
  /** The process name, for messages. */
  readonly name: string;
  readonly isClassic: boolean;
  readonly instanceId: string | null;
  memberId: string;
  /** The generation (classic protocol) or member epoch (KIP-848). */
  epoch: number;
}

export function nameOfMember({ name, memberId, epoch }: GroupMember): string {
  return `${name} (${memberId === '' ? 'no member ID yet' : memberId}, epoch ${epoch})`;
}
