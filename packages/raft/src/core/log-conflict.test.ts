import { expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import type { RaftEffect } from './events.ts';
import { stopIfSnapshotConflicts } from './log-conflict.ts';
import { Member } from './member.ts';

test.each([
  { snapshot: 'continues the log', offset: 50, epoch: 6, stops: false },
  { snapshot: 'ends at the committed offset', offset: 8, epoch: 5, stops: false },
  { snapshot: 'ends before the committed offset', offset: 7, epoch: 6, stops: true },
  { snapshot: 'has an older epoch than the committed records', offset: 50, epoch: 4, stops: true },
  { snapshot: 'follows a quorum recovery', offset: 50, epoch: 200_005, stops: true },
  { snapshot: 'is just within the recovery gap', offset: 50, epoch: 100_004, stops: false },
])('for a snapshot that $snapshot, the member stops: $stops', ({ offset, epoch, stops }) => {
  const member = new Member({
    local: { id: 1, directoryId: '' },
    listenerName: 'CONTROLLER',
    endpoints: [],
    canBeVoter: true,
    bootstrapServers: [],
    quorumState: undefined,
    log: {
      startOffset: 0,
      endOffset: 10,
      committedOffset: 8,
      baseEpoch: 0,
      epochs: [
        { epoch: 5, startOffset: 0 },
        { epoch: 6, startOffset: 8 },
      ],
      snapshots: [],
      voterSets: [],
      kraftVersions: [],
    },
    config: defaultRaftConfig,
    seed: 1,
  });
  const effects: RaftEffect[] = [];
  member.begin(0, effects);
  expect(stopIfSnapshotConflicts(member, { offset, epoch })).toBe(stops);
  expect(effects.map(({ kind }) => kind)).toEqual(stops ? ['stopOnConflict'] : []);
});
