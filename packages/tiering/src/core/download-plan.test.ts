import { shareStateTopic } from '@tidelog/base';
import { LogOfflineError, type BackupComparison, type ProducerState } from '@tidelog/log';
import { LeaderRecoveryState, type PartitionImage, type RemoteTopicImage } from '@tidelog/metadata';
import { describe, expect, test } from 'vitest';
import { entryOf, logOf, pointer, type GivenLog } from '../testing/log-facts.ts';
import { isPrefix, planDiscard, planDownload, type RestartReason } from './download-plan.ts';

interface Given {
  readonly log?: GivenLog;
  readonly partition?: Partial<PartitionImage>;
  readonly backup?: Partial<RemoteTopicImage>;
}

const clean = { leaderEpoch: 6, isr: [1], leaderRecoveryState: LeaderRecoveryState.RECOVERED, remote: pointer };
const unclean = { leaderRecoveryState: LeaderRecoveryState.RECOVERING };
const offsets = { startOffsets: [0], endOffsets: [10], lastEpochs: [1], discardedOffsets: [] };
const restored = { originKey: 'checkpoint', originEpoch: 5, originTopicId: 'id' };
const resumed = { markers: { lostEnd: true, partialDownload: false } };
const untiered = { remoteStorageEnable: false };

function planOf({ log, partition, backup }: Given): string {
  const topic = { ...offsets, originKey: '', originEpoch: 0, ...backup } as RemoteTopicImage;
  const plan = planDownload(logOf(log), { ...clean, ...partition } as PartitionImage, topic);
  return plan === undefined ? 'lead' : [plan.cause, ...Object.values(plan.phase)].join(' ');
}

describe('planDownload', () => {
  const withTransaction = (currentTxnStartOffset: number) => ({
    producers: {
      describe: () => [-1, currentTxnStartOffset].map((at) => ({ currentTxnStartOffset: at }) as ProducerState),
    },
  });
  const otherTopic = { ...restored, originTopicId: 'other' };
  const divergedTail = { tier: { divergesAt: (offset: number, epoch: number) => offset === 10 && epoch === 1 } };
  const diverged: GivenLog = { tier: { compareWithRemote: () => 'diverged' } };

  test.for<readonly [string, Given, string]>([
    ['has everything', {}, 'lead'],
    ['has everything after an unclean election', { partition: unclean }, 'lead'],
    ['is short', { log: { logEndOffset: 9 } }, 'lostEnd append'],
    ['is short, but no longer tiered', { log: { logEndOffset: 9, config: untiered } }, 'lead'],
    ['is shorter than a discarded backup', { backup: { discardedOffsets: [11] } }, 'lostEnd append'],
    ['ends where the backup starts', { log: { logEndOffset: 6 }, backup: { startOffsets: [6] } }, 'lostEnd append'],
    ['ends before that', { log: { logEndOffset: 5 }, backup: { startOffsets: [6] } }, 'lostEnd restart incomplete'],
    [
      'lacks uploaded records',
      { log: { tier: { compareWithRemote: () => 'incomplete' } } },
      'lostEnd restart incomplete',
    ],
    [
      'has a loss that the backup repairs',
      { log: { plan: () => ({ election: 'restart' }) } },
      'lostEnd restart incomplete',
    ],
    ['has a loss and newer records', { log: { plan: () => ({ election: 'stop' }) } }, 'lostEnd stop'],
    [
      'ends before the uploaded segments start',
      { log: { logEndOffset: 2 }, partition: { remote: { ...pointer, startOffset: 3 } } },
      'lostEnd restart incomplete',
    ],
    ['seems diverged after a clean election', { log: diverged }, 'lead'],
    ['has diverged', { log: diverged, partition: unclean }, 'lostEnd restart obsolete'],
    ['seems to have a diverged tail after a clean election', { log: divergedTail }, 'lead'],
    ['has a diverged tail', { log: divergedTail, partition: unclean }, 'lostEnd append'],
    ['starts after that tail', { log: { ...divergedTail, localLogStartOffset: 10 }, partition: unclean }, 'lead'],
    ['was being downloaded', { log: { tier: resumed } }, 'lostEnd append'],
    ['was being downloaded from no backup', { log: { tier: resumed, config: untiered } }, 'lead'],
    [
      'was being downloaded from a discarded backup',
      { log: { tier: resumed, config: untiered }, backup: { discardedOffsets: [10] } },
      'lostEnd append',
    ],
    ['is restored', { log: { logEndOffset: 4 }, backup: restored }, 'restore append'],
    ['is restored, and has all records', { log: { latestEpoch: 5 }, backup: restored }, 'unfinishedRestore append'],
    ['awaits the first election', { partition: { leaderEpoch: 5 }, backup: restored }, 'unfinishedRestore append'],
    ['was never restored, and is in its first epoch', { log: { ...withTransaction(0), latestEpoch: 0 } }, 'lead'],
    ['has led since the restore', { log: { latestEpoch: 6 }, backup: restored }, 'lead'],
    ['was added after the restore', { partition: { leaderEpoch: 4 }, backup: restored }, 'lead'],
    ['has an in-sync follower after the restore', { partition: { isr: [1, 2] }, backup: restored }, 'lead'],
    ['is from the old cluster', { log: { logEndOffset: 11 }, backup: restored }, 'restore restart obsolete'],
    [
      'is from the old cluster, and not tiered',
      { log: { config: untiered }, backup: restored },
      'restore restart obsolete',
    ],
    [
      'has the markers of the restore',
      { log: { logEndOffset: 11, latestEpoch: 5 }, backup: restored },
      'unfinishedRestore append',
    ],
    [
      'is padded to a discarded backup',
      { log: { logEndOffset: 11 }, backup: { ...restored, discardedOffsets: [11] } },
      'unfinishedRestore append',
    ],
    ['is a complete copy of another topic', { log: withTransaction(-1), backup: otherTopic }, 'lead'],
    [
      'is such a copy with an open transaction',
      { log: withTransaction(0), backup: otherTopic },
      'unfinishedRestore append',
    ],
  ])('a log that %s', ([, given, expected]) => expect(planOf(given)).toBe(expected));

  test('a topic without a backup needs no download', () => {
    expect(
      planDownload(logOf(), { ...clean, remote: undefined } as unknown as PartitionImage, undefined),
    ).toBeUndefined();
  });

  const whole = { keepsWholeLog: true };

  test.for<readonly [string, Given, BackupComparison['earlierRecords']]>([
    ['starts where the backup does', { log: { config: whole } }, undefined],
    ['must be whole, but starts later', { log: { config: whole, logStartOffset: 1 } }, 'required'],
    [
      'is whole, and starts after an empty backup',
      { log: { config: whole, logStartOffset: 11 }, backup: { startOffsets: [10] } },
      undefined,
    ],
    ['starts at the remote end', { log: { logStartOffset: 4, localLogStartOffset: 4 } }, undefined],
    ['starts after the remote end', { log: { logStartOffset: 5, localLogStartOffset: 5 } }, 'required'],
    ['lacks the oldest records of the tails', { log: { localLogStartOffset: 5 } }, 'optional'],
    [
      'lacks them, and no segment is retained',
      { log: { logStartOffset: 5, localLogStartOffset: 5 }, backup: { startOffsets: [4] } },
      'optional',
    ],
    ['lacks only deleted records', { log: { localLogStartOffset: 5 }, backup: { startOffsets: [5] } }, undefined],
    [
      'starts after a backup without tails',
      { log: { localLogStartOffset: 5 }, backup: { endOffsets: [0] } },
      undefined,
    ],
    ['prunes itself', { log: { topic: shareStateTopic, logStartOffset: 5 } }, undefined],
    ['is not tiered', { log: { config: untiered, logStartOffset: 5 } }, undefined],
  ])('the earlier records of a log that %s', ([, given, expected]) => {
    let found: BackupComparison | undefined;
    const plan: GivenLog['plan'] = (copies) => {
      found = copies?.backup;
      return {};
    };
    planOf({ ...given, log: { ...given.log, plan } });
    expect(found).toMatchObject({ earlierRecords: expected });
  });
});

describe('planDiscard', () => {
  const partial = { tier: { markers: { lostEnd: true, partialDownload: true } } };
  const hole = { plan: () => ({ oldFiles: 'keep' as const }), lost: { hole: { from: 0, to: 2 } } };
  const lacksOldest = { ...hole, localLogStartOffset: 2 };

  test.for<readonly [string, GivenLog, RestartReason, 'clean' | 'unclean', string]>([
    ['has only uploaded records', { logEndOffset: 4 }, 'incomplete', 'clean', 'delete'],
    ['has later records', { logEndOffset: 5 }, 'incomplete', 'clean', 'setAside'],
    ['is compacted', { logEndOffset: 4, config: { keepsWholeLog: true } }, 'incomplete', 'clean', 'setAside'],
    ['an unclean election has made obsolete', {}, 'obsolete', 'unclean', 'delete'],
    ['contradicts the checkpoint', {}, 'mismatch', 'unclean', 'setAside'],
    ['is a partial download', partial, 'mismatch', 'clean', 'delete'],
    ['is a partial download with a hole', { ...partial, ...hole }, 'incomplete', 'unclean', 'setAside'],
    ['is corrupt', { corruption: new LogOfflineError('corrupt', { path: '' }) }, 'obsolete', 'unclean', 'setAside'],
    ['lacks only its oldest segments', lacksOldest, 'incomplete', 'clean', 'deleteIfBackedUp'],
    [
      'has had its oldest segments removed',
      { lost: { removed: { from: 0, to: 2 } }, localLogStartOffset: 2 },
      'incomplete',
      'clean',
      'deleteIfBackedUp',
    ],
    ['lacks them, and has diverged', { ...lacksOldest, epochAt: () => 2 }, 'incomplete', 'clean', 'setAside'],
  ])('a log that %s', ([, log, reason, election, kind]) => {
    expect(planDiscard(logOf(log), entryOf(), { reason, election }).kind).toBe(kind);
  });

  const restart = { reason: 'incomplete', election: 'clean' } as const;

  test('a log that is empty or newer than a backup without tails is set aside', () => {
    const entry = entryOf({ runs: [], endOffset: 4 });
    expect(planDiscard(logOf(lacksOldest), entry, restart).kind).toBe('setAside');
    expect(planDiscard(logOf({ ...lacksOldest, logEndOffset: 2 }), entry, restart).kind).toBe('setAside');
  });

  test.for([
    { localStart: 2, backupStart: 0, checkedFrom: 2 },
    { localStart: 2, backupStart: 3, checkedFrom: 3 },
    { localStart: 6, backupStart: 0, checkedFrom: 4 },
  ])('the backup must have the objects with the local records: %o', ({ localStart, backupStart, checkedFrom }) => {
    const log = logOf({ ...hole, lost: { hole: { from: 0, to: localStart } }, localLogStartOffset: localStart });
    expect(planDiscard(log, entryOf({ startOffset: backupStart }), restart)).toMatchObject({
      copy: { pointer: { startOffset: checkedFrom } },
    });
  });
});

describe('isPrefix', () => {
  const entry = entryOf({ epochs: [1, 2].map((epoch) => ({ epoch, startOffset: epoch === 1 ? 4 : 7 })) });
  const epochAt = (offset: number) => (offset < 7 ? 1 : 2);

  test.for<readonly [string, GivenLog, boolean]>([
    ['ends with the same epoch', { epochAt, logEndOffset: 7 }, true],
    ['has the whole backup', { epochAt }, true],
    ['ends with another epoch', { logEndOffset: 8 }, false],
    ['is longer', { epochAt, logEndOffset: 11 }, false],
    ['ends at the remote end', { logEndOffset: 4 }, true],
    ['is empty inside the tails', { localLogStartOffset: 5, logEndOffset: 5 }, false],
  ])('a log that %s', ([, log, expected]) => expect(isPrefix(logOf(log), entry)).toBe(expected));

  test('an empty log at the start of the tails is a prefix', () => {
    expect(isPrefix(logOf({ localLogStartOffset: 5, logEndOffset: 5 }), entryOf({ startOffset: 5 }))).toBe(true);
  });

  test('a backup without tails contradicts no log', () => {
    expect(isPrefix(logOf({ logEndOffset: 11 }), entryOf({ runs: [] }))).toBe(true);
  });
});
