/** Polls the coordinator for the members of a group. */
import { ConsumerGroupDescribe, DescribeGroups, ErrorCode } from '@tidelog/protocol';
import type { SimClient } from '../workload/sim-client.ts';
import type { Reply, CoordinatorLink } from './coordinator-link.ts';
import type { GroupKind } from './group-settings.ts';

export interface MemberListOptions {
  readonly client: SimClient;
  readonly link: CoordinatorLink;
  readonly groupId: string;
  readonly kind: GroupKind;
}

const intervalMs = 500;

interface Described {
  readonly errorCode: number;
  readonly groupState: string;
  readonly members: readonly { readonly memberId: string }[];
}

export class MemberList {
  readonly #options: MemberListOptions;
  /** The member IDs from the last poll, or undefined if the group was not stable. */
  #memberIds: ReadonlySet<string> | undefined;

  constructor(options: MemberListOptions) {
    this.#options = options;
  }

  start(): void {
    const { client } = this.#options;
    client.spawn(async () => {
      for (;;) {
        this.#memberIds = await this.#call();
        await client.sleep(intervalMs);
      }
    });
  }

  /** Returns true if the group is stable and has exactly these members. */
  isOf(memberIds: readonly string[]): boolean {
    const known = this.#memberIds;
    return known?.size === memberIds.length && memberIds.every((id) => known.has(id));
  }

  async #call(): Promise<ReadonlySet<string> | undefined> {
    const { link } = this.#options;
    const reply = await this.#describe();
    const group = reply?.response.groups[0];
    if (reply === undefined || group === undefined) return undefined;
    if (group.errorCode !== ErrorCode.NONE) return void link.mustRetry(group.errorCode);
    // Ignore a response from a former coordinator, whose state is stale.
    if (!reply.wasCurrent) return void link.mustRetry(ErrorCode.NOT_COORDINATOR);
    return group.groupState === 'Stable' ? new Set(group.members.map(({ memberId }) => memberId)) : undefined;
  }

  /**
   * Describes the group with the API for its type. For a mixed group, tries ConsumerGroupDescribe and then
   * DescribeGroups.
   */
  async #describe(): Promise<Reply<{ readonly groups: readonly Described[] }> | undefined> {
    const { link, groupId, kind } = this.#options;
    const channel = { channel: 'describe' };
    const includeAuthorizedOperations = false;
    if (kind === 'consumer' || kind === 'mixed') {
      const request = { groupIds: [groupId], includeAuthorizedOperations };
      const reply = await link.call(ConsumerGroupDescribe, request, channel);
      const isOther = reply?.response.groups[0]?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
      if (kind === 'consumer' || !isOther) return reply;
    }
    return await link.call(DescribeGroups, { groups: [groupId], includeAuthorizedOperations }, channel);
  }
}
