/** Returns the handlers of the group and offset APIs, bound to the group coordinator. */
import { bind, type BoundHandler } from '@tidelog/net';
import { alterShareGroupOffsets } from '../share-groups/alter-share-group-offsets.ts';
import { deleteShareGroupOffsets } from '../share-groups/delete-share-group-offsets.ts';
import { describeShareGroupOffsets } from '../share-groups/describe-share-group-offsets.ts';
import { shareGroupDescribe } from '../share-groups/share-group-describe.ts';
import { shareGroupHeartbeat } from '../share-groups/share-group-heartbeat.ts';
import { consumerGroupDescribe } from './consumer-group-describe.ts';
import { consumerGroupHeartbeat } from './consumer-group-heartbeat.ts';
import { deleteGroups } from './delete-groups.ts';
import { describeGroups } from './describe-groups.ts';
import type { GroupDeps } from './group-deps.ts';
import { heartbeat } from './heartbeat.ts';
import { joinGroup } from './join-group.ts';
import { leaveGroup } from './leave-group.ts';
import { listGroups } from './list-groups.ts';
import { offsetCommit } from './offset-commit.ts';
import { offsetDelete } from './offset-delete.ts';
import { offsetFetch } from './offset-fetch.ts';
import { syncGroup } from './sync-group.ts';

export function groupHandlers(deps: GroupDeps): BoundHandler[] {
  return [
    bind(joinGroup, deps),
    bind(syncGroup, deps),
    bind(heartbeat, deps),
    bind(leaveGroup, deps),
    bind(offsetCommit, deps),
    bind(offsetFetch, deps),
    bind(offsetDelete, deps),
    bind(deleteGroups, deps),
    bind(listGroups, deps),
    bind(describeGroups, deps),
    bind(consumerGroupHeartbeat, deps),
    bind(consumerGroupDescribe, deps),
    bind(shareGroupHeartbeat, deps),
    bind(shareGroupDescribe, deps),
    bind(describeShareGroupOffsets, deps),
    bind(deleteShareGroupOffsets, deps),
    bind(alterShareGroupOffsets, deps),
  ];
}
