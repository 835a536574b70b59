import { expect, test } from 'vitest';
import { nextSessionEpoch, SessionEpoch } from './session-epoch.ts';

test('the session epoch wraps around to 1, because 0 would create a new session', () => {
  expect([SessionEpoch.BEGIN, 1, 2 ** 31 - 2, 2 ** 31 - 1].map(nextSessionEpoch)).toEqual([1, 2, 2 ** 31 - 1, 1]);
});
