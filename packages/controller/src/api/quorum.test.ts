import { RejectedRequestError } from '@tidelog/net';
import { DescribeQuorum } from '@tidelog/protocol';
import { RaftUnavailableError, type RaftHandlers } from '@tidelog/raft';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { ShellHarness } from '../testing/shell-harness.ts';
import { quorumHandlers } from './quorum.ts';

function describeQuorumFailingWith(failure: Error): Promise<unknown> {
  const handlers: Partial<RaftHandlers> = { describeQuorum: () => Promise.reject(failure) };
  const harness = new ShellHarness({}, quorumHandlers({ handlers: handlers as RaftHandlers }, allowAll));
  return harness.send(DescribeQuorum, { topics: [] });
}

test('a request to a suspended Raft node is rejected, and is not a failure of its handler', async () => {
  const suspended = describeQuorumFailingWith(new RaftUnavailableError('suspended'));
  await expect(suspended).rejects.toBeInstanceOf(RejectedRequestError);
  await expect(describeQuorumFailingWith(new TypeError('a bug'))).rejects.toBeInstanceOf(TypeError);
});
