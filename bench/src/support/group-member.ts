/** The interface shared by classic and KIP-848 group members, which `TestGroup` uses to detect a stable group. */
import type { Connection } from '@tidelog/net';

export interface MemberOptions {
  readonly connection: Connection;
  readonly groupId: string;
  readonly topic: string;
  /** Number of partitions of the topic. */
  readonly partitions: number;
  /** Called when the member's assignment or state changes. */
  readonly onChange: () => void;
}

export interface GroupMember {
  /** The partitions that the member currently owns. */
  readonly assigned: ReadonlySet<number>;
  /** The generation or epoch in which the member is stable, or undefined while it is joining, syncing or revoking. */
  readonly stableGeneration: number | undefined;
  /** Total number of partitions revoked from this member. */
  readonly revokedCount: number;
  /** Joins the group and remains a member until `leave` or `stop` is called. Rejects on a fatal coordinator error. */
  run(): Promise<void>;
  /** Sends one heartbeat as a stable member. Rejects if the coordinator returns an error. */
  sendHeartbeat(): Promise<void>;
  /** Stops the member and leaves the group. */
  leave(): Promise<void>;
  /** Stops the member without leaving. The coordinator keeps it in the group until its session expires. */
  stop(): void;
}

/** A sleep that can be interrupted. */
export class InterruptibleSleep {
  #wake: () => void = () => undefined;

  async sleep(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  wake(): void {
    this.#wake();
  }
}
