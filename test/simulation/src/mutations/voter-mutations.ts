/** Mutations of elections and voter changes in the metadata quorum. They wrap `RaftCore` on every node. */
import { RaftCore } from '@tidelog/raft';
import { faultsNamed, wrap, type Mutation } from './mutating.ts';

type Input = Parameters<RaftCore['step']>[0];

interface VoterBug extends Pick<Mutation, 'name' | 'breaks'> {
  /** Runs before each call of `RaftCore.step` on a leader. The returned function runs after that call. */
  readonly around: (core: RaftCore, input: Input) => () => void;
}

function voterMutation({ around, ...bug }: VoterBug): Mutation {
  const faults = faultsNamed('voter removal', 'slow and lossy link');
  return {
    ...bug,
    faults,
    settings: (settings) => ({ ...settings, brokers: 3, quorum: 'dynamic' }),
    apply: () => {
      const { prototype } = RaftCore;
      return wrap(prototype, 'step', (original) => {
        return function step(this: RaftCore, input, now, out): void {
          const after = this.role.role === 'leader' ? around(this, input) : undefined;
          original.call(this, input, now, out);
          after?.();
        };
      });
    },
  };
}

/** KIP-853 allows a voter change only after the previous one is committed (Raft dissertation 4.1). */
const changeNotAwaited = voterMutation({
  name: 'a voter is removed while another voter change is uncommitted',
  breaks: ['voter sets'],
  around: ({ role, log: { voterSets } }, input) => {
    const isRemoval = input.kind === 'requestReceived' && input.request.kind === 'removeVoter';
    if (!isRemoval || role.role !== 'leader') return () => undefined;
    role.voterChange = undefined;
    const { value } = voterSets.latest;
    const changed = (): boolean => latestOf(voterSets).value !== value;
    const get = (): unknown => (changed() ? latestOf(voterSets) : { offset: -1, value });
    Object.defineProperty(voterSets, 'latest', { get, configurable: true });
    return () => void Reflect.deleteProperty(voterSets, 'latest');
  },
});

type Histories = RaftCore['log']['voterSets'];

function latestOf(history: Histories): Histories['latest'] {
  return Reflect.get(Object.getPrototypeOf(history) as Histories, 'latest', history);
}

/**
 * Makes a leader that is no longer a voter count itself toward the majority, by overwriting the slowest voter's end
 * offset with its own.
 */
const removedLeaderCounts = voterMutation({
  name: 'a removed leader counts itself toward the majority',
  breaks: ['committed by a majority'],
  around: ({ role, log, isVoter }) => {
    if (role.role === 'leader' && !isVoter) {
      const voters = [...role.replicas.values()].filter(({ key }) => log.voters.has(key));
      const last = voters.toSorted((a, b) => a.endOffset - b.endOffset)[0];
      if (last !== undefined) last.endOffset = log.syncedOffset;
    }
    return () => undefined;
  },
});

/** Makes the leader of a static quorum of dedicated controllers assume that all voters have its whole log. */
const leaderCommitsAlone: Mutation = {
  ...voterMutation({
    name: 'a dedicated controller commits without its followers',
    breaks: ['committed by a majority'],
    around: ({ role, log }) => {
      if (role.role === 'leader') for (const replica of role.replicas.values()) replica.endOffset = log.endOffset;
      return () => undefined;
    },
  }),
  faults: faultsNamed('topic recreation', 'controller pause'),
  faultMs: 15_000,
  settings: (settings) => ({ ...settings, brokers: 3, dedicatedControllers: true }),
};

/** Makes a candidate with an empty log win with a majority of the votes, as in plain Raft. */
const emptyMajorityElects: Mutation = {
  name: 'two empty voters elect each other',
  breaks: ['metadata log differs', 'election safety'],
  despite: ['snapshot after a quorum recovery'],
  faults: faultsNamed('several empty voters'),
  settings: (settings) => ({ ...settings, brokers: 3, dedicatedControllers: true }),
  apply: () =>
    wrap(RaftCore.prototype, 'step', (original) => {
      return function step(this: RaftCore, input, now, out): void {
        const { voters, endOffset } = this.log;
        if (endOffset === 0) Object.defineProperty(voters, 'size', { value: voters.majority, configurable: true });
        original.call(this, input, now, out);
        Reflect.deleteProperty(voters, 'size');
      };
    }),
};

/** Makes a node that has missed a quorum recovery take the recovered cluster's claim for another cluster's. */
const staleMetadataTrusted: Mutation = {
  name: 'a node without a leader trusts its metadata',
  breaks: ['false ownership conflict'],
  faults: faultsNamed('several empty voters', 'isolation'),
  settings: (settings) => ({ ...settings, brokers: 3, quorum: 'static', dedicatedControllers: true, tiering: true }),
  apply: () => wrap(RaftCore.prototype, 'highWatermarkSince', () => () => 0),
};

export const voterMutations: readonly Mutation[] = [
  changeNotAwaited,
  removedLeaderCounts,
  leaderCommitsAlone,
  emptyMajorityElects,
  staleMetadataTrusted,
];
