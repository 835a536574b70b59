import { expect, test } from 'vitest';
import { silentLogger, type LogFields } from '../world/logger.ts';
import { RateLimitedLog } from './rate-limited-log.ts';

test.each([
  [{ remoteAddress: '10.0.0.1' }, { remoteAddress: '10.0.0.2' }],
  [{ principal: 'User:a' }, { principal: 'User:b' }],
  [
    { principal: 'User:a', remoteAddress: '10.0.0.1' },
    { principal: 'User:b', remoteAddress: '10.0.0.1' },
  ],
  [{ principal: 'User:a' }, {}],
])('a flood from %j does not hide a line about %j', (flooding, other) => {
  let now = 0;
  const lines: LogFields[] = [];
  const clock = { monotonic: () => now, wall: () => now };
  const log = new RateLimitedLog({ clock }, { ...silentLogger, warn: (fields) => void lines.push(fields) });
  for (let i = 0; i < 100; i++) log.write('warn', 'kind', flooding, 'rejected');
  for (let i = 0; i < 2; i++) log.write('warn', 'kind', other, 'rejected');
  now = 1000;
  log.write('warn', 'kind', flooding, 'rejected');
  expect(lines).toEqual([flooding, other, { ...flooding, suppressed: 99 }]);
});
