import { Deadlines } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { PendingProduce } from './pending-produce.ts';

test('a request waits for its last partition, and a timeout fails only that one', async () => {
  const time = new VirtualTime();
  const pending = new PendingProduce(new Deadlines(time));
  const responses = [0, 1, 2].map((index) => pending.add(index));
  const [committed, failed] = responses.map((response) => pending.waiterOf(response));
  let errors: number[] = [];
  void pending.wait(100).then(() => (errors = responses.map(({ errorCode }) => errorCode)));
  committed?.onAcknowledged(ErrorCode.NONE);
  failed?.onAcknowledged(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  failed?.withdraw();
  await time.advance(99);
  expect([pending.isDone, errors]).toEqual([false, []]);
  await time.advance(1);
  expect(errors).toEqual([ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.REQUEST_TIMED_OUT]);
});
