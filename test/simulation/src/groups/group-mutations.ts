/**
 * Bugs that are injected into the group coordinator on purpose (mutations). Each lists the invariants that should
 * detect it.
 */
import { GroupCore, StepContext, type GroupInput } from '@tidelog/coordinator';
import { ErrorCode } from '@tidelog/protocol';
import { faultsNamed, wrap, type Mutation } from '../mutations/mutating.ts';
import type { GroupKind } from './group-settings.ts';

interface GroupBug extends Pick<Mutation, 'name' | 'breaks' | 'despite' | 'apply'> {
  readonly kind: GroupKind;
  /** The names of the faults to inject. Defaults to the failover faults. */
  readonly under?: readonly string[];
}

const failovers = ['kill', 'pause', 'isolation', 'clean restart', 'preferred election'];

function groupMutation({ kind, under = failovers, ...bug }: GroupBug): Mutation {
  const faults = faultsNamed(...under);
  return { ...bug, faults, settings: (settings) => ({ ...settings, brokers: 3, groups: [kind] }) };
}

/** Rewrites the inputs of every `GroupCore`. If `change` returns undefined, the input is dropped. */
function changeInput(change: (core: GroupCore, input: GroupInput) => GroupInput | undefined): () => void {
  return wrap(GroupCore.prototype, 'step', (original) => {
    return function step(this: GroupCore, input, turn): void {
      const changed = change(this, input);
      if (changed !== undefined) original.call(this, changed, turn);
    };
  });
}

const notLoaded = groupMutation({
  name: 'a coordinator serves requests without loading its state',
  // A second owner is possible too. The buggy coordinator forgets members that still own partitions, so it may assign
  // those partitions to a joining member.
  breaks: ['committed offset decreased', 'fenced member accepted', 'partition has two owners'],
  kind: 'eager',
  apply: () => wrap(GroupCore.prototype, 'load', () => () => undefined),
});

const generationIgnored = groupMutation({
  name: 'the generation of an offset commit is not validated',
  breaks: ['fenced member accepted'],
  kind: 'eager',
  apply: () =>
    changeInput((core, input) => {
      if (input.type !== 'commitOffsets') return input;
      const group = core.groups.get(input.groupId);
      if (group?.kind !== 'classic') return input;
      const [someone = input.memberId] = group.members.keys();
      const { generationId: generationIdOrMemberEpoch } = group;
      return { ...input, memberId: someone, groupInstanceId: null, generationIdOrMemberEpoch };
    }),
});

function ignoreMemberEpochs(): () => void {
  return changeInput((core, input) => {
    if (input.type !== 'commitOffsets') return input;
    const group = core.groups.get(input.groupId);
    if (group?.kind !== 'consumer') return input;
    const [someone] = group.members.values();
    if (someone === undefined) return input;
    const { memberId, memberEpoch: generationIdOrMemberEpoch } = someone;
    return { ...input, memberId, groupInstanceId: null, generationIdOrMemberEpoch };
  });
}

const epochIgnored = groupMutation({
  name: 'the member epoch of an offset commit is not validated',
  breaks: ['fenced member accepted'],
  kind: 'consumer',
  apply: ignoreMemberEpochs,
});

const epochIgnoredWhileMixed = groupMutation({
  name: 'the member epoch of an offset commit is not validated during a protocol migration',
  breaks: ['fenced member accepted'],
  kind: 'mixed',
  apply: ignoreMemberEpochs,
});

const respondsEarly = groupMutation({
  name: 'the coordinator responds before its records are committed',
  despite: ['stale coordinator', 'late offset commit'],
  breaks: ['committed offset decreased'],
  kind: 'consumer',
  apply: () =>
    wrap(StepContext.prototype, 'reply', () => {
      return function reply(this: StepContext<unknown>, to, response): void {
        this.replyNow(to, response);
      };
    }),
});

const assignedTooEarly = groupMutation({
  name: 'a partition is assigned before its owner has revoked it',
  despite: ['stale coordinator', 'delayed heartbeat'],
  breaks: ['partition has two owners'],
  kind: 'consumer',
  apply: () => {
    const group = { prototype: undefined as { ownerOf: () => undefined } | undefined };
    let undo = (): void => undefined;
    const unhook = changeInput((core, input) => {
      if (group.prototype !== undefined) return input;
      const [some] = core.groups.values();
      if (some?.kind !== 'consumer') return input;
      const prototype = (group.prototype = Object.getPrototypeOf(some));
      undo = wrap(prototype, 'ownerOf', () => () => undefined);
      return input;
    });
    return () => {
      undo();
      unhook();
    };
  },
});

const newPartitionsIgnored = groupMutation({
  name: 'the coordinator ignores new partitions',
  breaks: ['liveness'],
  kind: 'consumer',
  // Use a fault that causes no coordinator failover. A failover would hide the bug, because a new coordinator reads the
  // latest metadata when it loads.
  under: ['clock jump'],
  apply: () => changeInput((_, input) => (input.type === 'metadataChanged' ? undefined : input)),
});

const offsetsMoved = groupMutation({
  name: 'the coordinator stores a higher offset than the consumer committed',
  breaks: ['phantom commit'],
  kind: 'cooperative',
  apply: () =>
    changeInput((_, input) => {
      if (input.type !== 'commitOffsets') return input;
      const topics = input.topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((each) => ({ ...each, committedOffset: each.committedOffset + 1 })),
      }));
      return { ...input, topics };
    }),
});

const spuriousRebalance = groupMutation({
  name: 'the coordinator rejects some valid heartbeats with ILLEGAL_GENERATION',
  breaks: ['stable group rebalanced'],
  kind: 'eager',
  apply: () => {
    let heartbeats = 0;
    return changeInput((_, input) => {
      if (input.type !== 'heartbeat' || ++heartbeats % 5 !== 0) return input;
      const generationId = input.request.generationId - 1;
      return { ...input, request: { ...input.request, generationId } };
    });
  },
});

const throwing = groupMutation({
  name: 'the coordinator throws on some heartbeats',
  despite: ['failure during a disk fault'],
  under: ['sync error', 'disk full'],
  breaks: ['coordinator shard failed'],
  kind: 'consumer',
  apply: () => {
    let heartbeats = 0;
    return changeInput((_, input) => {
      if (input.type === 'consumerHeartbeat' && ++heartbeats % 50 === 0) throw new Error('injected failure');
      return input;
    });
  },
});

const rejectedCommitStored = groupMutation({
  name: 'the coordinator stores offset commits that it rejects',
  breaks: ['failed commit is visible'],
  kind: 'eager',
  apply: () =>
    wrap(GroupCore.prototype, 'step', (original) => {
      return function step(this: GroupCore, input, context): void {
        if (input.type === 'commitOffsets') {
          const topics = input.topics.map(({ name, topicId, partitions }) => {
            const errorCode = ErrorCode.REBALANCE_IN_PROGRESS;
            return {
              name,
              topicId,
              partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
            };
          });
          context.reply = (to) => context.replyNow(to, { topics });
        }
        original.call(this, input, context);
      };
    }),
});

export const groupMutations: readonly Mutation[] = [
  notLoaded,
  generationIgnored,
  epochIgnored,
  epochIgnoredWhileMixed,
  respondsEarly,
  assignedTooEarly,
  newPartitionsIgnored,
  offsetsMoved,
  rejectedCommitStored,
  spuriousRebalance,
  throwing,
];
