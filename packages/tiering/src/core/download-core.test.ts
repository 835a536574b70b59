import { offsetsTopic, transactionTopic } from '@tidelog/base';
import { expect, test } from 'vitest';
import { entryOf, logOf, type GivenLog } from '../testing/log-facts.ts';
import { DownloadCore, type FinishPlan } from './download-core.ts';
import type { DownloadCause, DownloadPhase } from './download-plan.ts';

const backup = { originEpoch: 5, discardedOffsets: [] };
const append: DownloadPhase = { kind: 'append' };
const restart: DownloadPhase = { kind: 'restart', reason: 'incomplete' };

function coreOf(cause: DownloadCause, log: GivenLog = {}, { phase = append, leaderEpoch = 7 } = {}): DownloadCore {
  return new DownloadCore(logOf(log), leaderEpoch, { cause, phase, election: 'unclean' });
}

test.for([
  ['lostEnd', 'restart'],
  ['restore', 'restart'],
  ['unfinishedRestore', 'append'],
] as const)('after %s, a log that is no prefix of the backup is in the phase %s', ([cause, phase]) => {
  const core = coreOf(cause, { logEndOffset: 11 });
  core.onEntry(entryOf(), backup);
  expect(core.phase).toBe(phase);
});

test('a log that turns out to be no prefix is set aside, and then extended', () => {
  const core = coreOf('lostEnd', { logEndOffset: 11 });
  core.onEntry(entryOf(), backup);
  expect(core.planDiscard(entryOf())).toEqual({ kind: 'setAside' });
  core.onRestarted();
  expect(core.phase).toBe('append');
});

test('a prefix of the backup is extended, and never discarded', () => {
  const core = coreOf('lostEnd', { logEndOffset: 8 });
  core.onEntry(entryOf(), backup);
  expect(() => core.planDiscard(entryOf())).toThrow('only a restart');
  expect(() => core.onRestarted()).toThrow('wrong phase');
});

test('a stopped download stays stopped, and leaves no marker', () => {
  const core = coreOf('lostEnd', { logEndOffset: 11 }, { phase: { kind: 'stop' } });
  core.onEntry(entryOf(), backup);
  expect([core.phase, core.needsMarker]).toEqual(['stop', false]);
});

test('a download cannot finish before its restart', () => {
  expect(() => coreOf('lostEnd', {}, { phase: restart }).onAppended(entryOf(), backup)).toThrow('after its restart');
});

test.for([
  { cause: 'restore', lastEpoch: 5, isRestore: true, needsMarker: false, request: 'abort' },
  { cause: 'restore', lastEpoch: 6, isRestore: false, needsMarker: true, request: 'resolve' },
  { cause: 'unfinishedRestore', lastEpoch: 5, isRestore: true, needsMarker: false, request: 'none' },
  { cause: 'unfinishedRestore', lastEpoch: 6, isRestore: false, needsMarker: false, request: 'none' },
  { cause: 'lostEnd', lastEpoch: 6, isRestore: false, needsMarker: true, request: 'resolve' },
] as const)('a backup with a later epoch than its origin ends the restore: %o', ({ cause, lastEpoch, ...expected }) => {
  const core = coreOf(cause);
  core.onEntry(entryOf({ lastEpoch }), backup);
  const { isRestore, needsMarker } = core;
  expect({ isRestore, needsMarker, request: core.planCoordinatorRequest(backup) }).toEqual(expected);
});

test('neither the first leader after a restore nor a transaction coordinator waits for the coordinators', () => {
  expect(coreOf('restore', {}, { leaderEpoch: 6 }).planCoordinatorRequest(backup)).toBe('none');
  expect(coreOf('lostEnd', { topic: transactionTopic }).planCoordinatorRequest(backup)).toBe('none');
});

const longer = { logEndOffset: 11 };
const resumed = { ...longer, tier: { markers: { lostEnd: true, partialDownload: false } } };
const repaired = { leaderEpoch: 7, transactions: 'endAsListed', commitsUpTo: 'backupEnd' } as const;
const restored = { leaderEpoch: 5, transactions: 'endAsListed', commitsUpTo: 'logEnd' } as const;
const unchanged = { ...repaired, transactions: 'keepOpen' } as const;

test.for<readonly [string, DownloadCause, GivenLog, Partial<FinishPlan>]>([
  ['a lost end', 'lostEnd', {}, repaired],
  ['a log that is newer than its backup', 'lostEnd', longer, unchanged],
  ['an interrupted download', 'lostEnd', resumed, repaired],
  ['a restore', 'restore', {}, restored],
  ['an interrupted restore', 'unfinishedRestore', { ...longer, latestEpoch: 5 }, restored],
  ['a restore whose backup has a later leader', 'restore', { latestEpoch: 6 }, repaired],
  ['a restore that another leader has finished', 'finishedRestore', {}, unchanged],
  [
    'lost transaction state',
    'lostEnd',
    { topic: transactionTopic },
    { ...repaired, coordinatorState: 'retireProducers' },
  ],
  ['newer transaction state', 'lostEnd', { ...longer, topic: transactionTopic }, unchanged],
  ['restored group offsets', 'restore', { topic: offsetsTopic }, { ...restored, coordinatorState: 'rewindOffsets' }],
  ['lost group offsets', 'lostEnd', { topic: offsetsTopic }, repaired],
])('the finish of %s', ([, cause, log, expected]) => {
  expect(coreOf(cause, log).onAppended(entryOf(), backup)).toEqual({ padTo: 0, coordinatorState: 'keep', ...expected });
});

test('a retry ends the remaining transactions, although the first attempt has appended markers', () => {
  const log = { ...logOf() };
  const core = new DownloadCore(log, 7, { cause: 'lostEnd', phase: append, election: 'clean' });
  core.onAppended(entryOf(), undefined);
  log.nextOffset++;
  expect(core.onAppended(entryOf(), undefined).transactions).toBe('endAsListed');
});

test.for([
  ['lostEnd', 11, 'endUnlisted'],
  ['lostEnd', 10, 'endAsListed'],
  ['unfinishedRestore', 11, 'endAsListed'],
] as const)('after %s, with a discarded backup up to offset %i, the finish is %s', ([cause, padTo, transactions]) => {
  const plan = coreOf(cause).onAppended(entryOf(), { ...backup, discardedOffsets: [padTo] });
  expect(plan).toMatchObject({ padTo, transactions });
});
