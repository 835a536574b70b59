import { testSettings } from '@tidelog/config/testing';
import { expect, it } from 'vitest';
import { BrokerSessions } from './broker-sessions.ts';
import { partPauseMs, PeriodicCore, type PeriodicWork } from './periodic-work.ts';

it('continues an unfinished leader balancing round after a short pause', () => {
  const settings = testSettings();
  const core = new PeriodicCore(settings, new BrokerSessions(settings));
  const work: PeriodicWork[] = [];
  core.step({ kind: 'activated' }, 0, work);
  core.step({ kind: 'unfinished', work: 'balancePreferredLeaders' }, 0, work);
  core.step({ kind: 'ticked' }, 0, work);
  expect(work).not.toContain('balancePreferredLeaders');
  core.step({ kind: 'ticked' }, partPauseMs, work);
  expect(work).toContain('balancePreferredLeaders');
});
