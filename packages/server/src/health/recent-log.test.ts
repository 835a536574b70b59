import { silentLogger } from '@tidelog/core';
import { expect, test } from 'vitest';
import type { ServerLogger } from '../logging.ts';
import { RecentLog } from './recent-log.ts';

test('a warning about a job queue keeps the names of the queue and the schedule', () => {
  const log = new RecentLog({ wall: () => 0, monotonic: () => 0 });
  const fields = { queue: 'emails', schedule: 'digest' };
  log.tap(silentLogger as ServerLogger).warn(fields, 'a schedule adds no jobs');
  expect(log.entries()).toMatchObject([{ fields }]);
});

test('a disconnect during the TLS handshake is kept, because the client may not trust the certificate', () => {
  const log = new RecentLog({ wall: () => 0, monotonic: () => 0 });
  const logger = log.tap(silentLogger as ServerLogger);
  for (const message of ['TLS handshake failed: the client disconnected', 'topic created']) logger.info({}, message);
  expect(log.entries()).toMatchObject([{ message: expect.stringContaining('TLS') }]);
});
