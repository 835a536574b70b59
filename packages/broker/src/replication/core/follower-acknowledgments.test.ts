/** A fetch offset acknowledges all records below it. These tests check when FetcherCore may send one. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { FetcherCore } from './fetcher-core.ts';
import type { ApplyResult, FetchedData, FetcherEffect, FetcherInput } from './fetcher-events.ts';
import type { FollowedPartition, FollowedReplica } from './followed-partition.ts';

/** Follows one partition, whose log is synced up to offset 5. */
class Follower {
  readonly replica = { topicId: 't', partition: 0, leaderEpoch: 0, isInSync: true, logStartOffset: 0, ...endingAt(5) };
  readonly #core = new FetcherCore<FollowedReplica, FetchedData>({
    backoffMaxMs: 1000,
    throttleMs: () => 0,
    maxPartitions: () => 10,
  });
  #followed: FollowedPartition<FollowedReplica> | undefined;

  follow(log: Partial<FollowedReplica> = {}): string {
    return this.step({ type: 'followed', replica: Object.assign(this.replica, log) });
  }

  /** Delivers the response to a request, with a high watermark of 8. */
  receive(sequence = 1): string {
    const partitions = [{ topicId: 't', partition: 0, data: { highWatermark: 8 } }];
    return this.#run({
      type: 'fetchCompleted',
      sequence,
      response: { failure: undefined, sessionId: 7, partitions },
    }).join(', ');
  }

  applied(result: ApplyResult): string {
    return this.step({ type: 'applied', followed: must(this.#followed), result });
  }

  replicated(logEndOffset: number): string {
    return this.step({
      type: 'replicated',
      replica: Object.assign(this.replica, endingAt(logEndOffset)),
      logEndOffset,
    });
  }

  repaired(logEndOffset: number): string {
    Object.assign(this.replica, endingAt(logEndOffset));
    return this.step({ type: 'repaired', followed: must(this.#followed) });
  }

  step(input: FetcherInput<FollowedReplica, FetchedData>, now = 0): string {
    return [...this.#run(input, now), ...this.#run({ type: 'turnEnded' }, now)].join(', ');
  }

  #run(input: FetcherInput<FollowedReplica, FetchedData>, now = 0): string[] {
    const effects: FetcherEffect<FollowedReplica, FetchedData>[] = [];
    this.#core.step(input, now, effects);
    for (const effect of effects) if ('followed' in effect) this.#followed = effect.followed;
    return effects
      .filter(({ type }) => type !== 'awaitTurnEnd')
      .map((effect) =>
        effect.type === 'fetch'
          ? `fetch [${effect.plan.partitions.map(({ sentOffset }) => sentOffset).join()}]`
          : effect.type,
      );
  }
}

function endingAt(offset: number) {
  return { logEndOffset: offset, nextOffset: offset, ackableEndOffset: offset, recoveryPoint: offset };
}

function withResponse(): Follower {
  const follower = new Follower();
  expect([follower.follow(), follower.receive()]).toEqual(['fetch [5]', 'apply']);
  return follower;
}

test.each([
  [7, 'fetch [7]'],
  [8, 'caughtUp, fetch [8]'],
])('a follower acknowledges records up to %i only when all of them are written', (nextOffset, effects) => {
  const follower = withResponse();
  expect(follower.applied({ kind: 'appended', nextOffset })).toBe('');
  expect(follower.replicated(nextOffset - 1)).toBe('');
  expect(follower.replicated(nextOffset)).toBe(effects);
});

test('a follower fetches the records of a failed write again', () => {
  const follower = withResponse();
  follower.applied({ kind: 'appended', nextOffset: 8 });
  expect(follower.step({ type: 'appendsLost', replica: follower.replica })).toBe('logFailure');
  expect(follower.step({ type: 'tick' }, 1000)).toBe('fetch [5]');
});

test('a diverged follower acknowledges nothing until it has truncated', () => {
  const follower = withResponse();
  expect(follower.applied({ kind: 'repairing' })).toBe('');
  expect(follower.replicated(5)).toBe('');
  expect(follower.repaired(2)).toBe('fetch [2]');
});

test.each([
  [{ ackableEndOffset: 4 }, 'sync'],
  [{ ackableEndOffset: 4, logEndOffset: 4 }, ''],
])('a follower first makes its existing records durable: %j', (log, effects) => {
  const follower = new Follower();
  expect([follower.follow(log), follower.replicated(5)]).toEqual([effects, 'fetch [5]']);
});

test('a follower syncs before a fetch that could add it to the ISR', () => {
  const follower = new Follower();
  expect([follower.follow({ isInSync: false, recoveryPoint: 4 }), follower.repaired(5)]).toEqual([
    'flush',
    'fetch [5]',
  ]);
});

test.each<[string, (follower: Follower) => unknown]>([
  ['its leader epoch changed', (follower) => follower.follow({ leaderEpoch: 1 })],
  ['its log end offset changed', (follower) => Object.assign(follower.replica, endingAt(3))],
  ['it stopped following', (follower) => follower.step({ type: 'unfollowed', replica: follower.replica })],
])('a follower ignores the response to a fetch from before %s', (_, change) => {
  const follower = new Follower();
  follower.follow();
  change(follower);
  expect(follower.receive()).toBe('');
});

test('a follower ignores a response from the previous leader epoch, even at the same offset', () => {
  const follower = withResponse();
  expect([follower.applied({ kind: 'idle' }), follower.follow({ leaderEpoch: 1 })]).toEqual(['fetch []', 'fetch [5]']);
  expect([follower.receive(2), follower.receive(3)]).toEqual(['', 'apply']);
});

test('a follower does not append the same records twice if two responses overlap', () => {
  const follower = withResponse();
  follower.applied({ kind: 'idle' });
  follower.applied({ kind: 'appended', nextOffset: 8 });
  expect(follower.receive(2)).toBe('');
});

test('an idle follower reports a new log start offset', () => {
  const follower = withResponse();
  follower.replica.logStartOffset = 2;
  expect(follower.applied({ kind: 'idle' })).toBe('fetch [5]');
});
