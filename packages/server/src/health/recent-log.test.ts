import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { ServerLogger } from '../logging/logging.ts';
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

test('a client with many IDs displaces neither another client nor a warning of the node', () => {
  const log = new RecentLog({ wall: () => 0, monotonic: () => 0 });
  const logger = log.tap(silentLogger as ServerLogger);
  const message = 'Produce was rejected with INVALID_RECORD';
  logger.warn({}, 'own');
  logger.warn({ remoteAddress: 'a', clientId: 'quiet' }, message);
  for (let n = 0; n < 100; n++) logger.warn({ remoteAddress: 'b', clientId: `noisy-${n}` }, message);
  expect(log.entries()).toHaveLength(51);
  expect(log.entries().slice(0, 2)).toMatchObject([{ message: 'own' }, { fields: { clientId: 'quiet' } }]);
});

test('an entry measures how long it has repeated, and starts again after it has expired', () => {
  let now = 0;
  const log = new RecentLog({ wall: () => 0, monotonic: () => now });
  const repeatedMs = [0, 1000, 5000, 500_000].map((time) => {
    now = time;
    log.tap(silentLogger as ServerLogger).warn({}, 'again');
    return log.entries()[0]?.repeatedMs;
  });
  expect(repeatedMs).toEqual([0, 1000, 5000, 0]);
});
