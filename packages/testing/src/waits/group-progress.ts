/** The progress of a group of any type, as `cluster.waitForGroup` needs it. */

export interface GroupProgress {
  readonly state: string;
  readonly members: readonly { readonly clientId: string; readonly memberId: string }[];
  /** True if the group has partitions and has finished all their records. */
  readonly isDone: boolean;
  /** One line per partition, for the message of a timeout. */
  readonly lines: readonly string[];
}
