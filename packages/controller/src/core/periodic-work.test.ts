import { expect, it } from 'vitest';
import { BrokerSessions } from './broker-sessions.ts';
import { defaultControllerConfig as config } from './controller-config.ts';
import { partPauseMs, PeriodicCore, type PeriodicWork } from './periodic-work.ts';

it('continues an unfinished leader balancing round after a short pause', () => {
  const core = new PeriodicCore(config, new BrokerSessions(config));
  const work: PeriodicWork[] = [];
  core.step({ kind: 'activated' }, 0, work);
  core.step({ kind: 'balanceUnfinished' }, 0, work);
  core.step({ kind: 'ticked' }, 0, work);
  expect(work).not.toContain('balancePreferredLeaders');
  core.step({ kind: 'ticked' }, partPauseMs, work);
  expect(work).toContain('balancePreferredLeaders');
});
