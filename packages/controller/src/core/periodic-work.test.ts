import { expect, it } from 'vitest';
import { BrokerSessions } from './broker-sessions.ts';
import { defaultControllerConfig as config } from './controller-config.ts';
import { partPauseMs, PeriodicCore, type PeriodicWork } from './periodic-work.ts';

it('goes on with a round of balancing after a pause, in which requests are served', () => {
  const core = new PeriodicCore(config, new BrokerSessions(config));
  const work: PeriodicWork[] = [];
  core.step({ kind: 'activated' }, 0, work);
  core.step({ kind: 'balanceUnfinished' }, 0, work);
  core.step({ kind: 'ticked' }, 0, work);
  expect(work).not.toContain('balancePreferredLeaders');
  core.step({ kind: 'ticked' }, partPauseMs, work);
  expect(work).toContain('balancePreferredLeaders');
});
