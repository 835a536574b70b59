import { offsetsTopic } from '@tidelog/base';
import { offsetGapsFeature } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { checkOffsetGapsConfig, checkOffsetGapsDowngrade } from './offset-gap-rules.ts';

const gaps = { 'message.offset.gaps.enable': 'true' };

function imageAt(featureLevel: number, configs = {}) {
  const cluster = new CoreHarness();
  cluster.bringUp([1]);
  cluster.apply([{ type: 'featureLevel', name: offsetGapsFeature, featureLevel }]);
  cluster.createTopic('existing', { assignments: [[1]], configs });
  return cluster.state.image;
}

test.each([
  ['t', {}, 0, true],
  ['t', gaps, 0, false],
  ['t', gaps, 1, true],
  [offsetsTopic, gaps, 1, false],
  ['t', { ...gaps, 'job.queue.enable': 'true' }, 1, false],
])('%s may have %j at feature level %i: %s', (topic, configs, level, isAllowed) => {
  const change = { topic, current: undefined, next: new Map<string, string>(Object.entries(configs)) };
  expect(checkOffsetGapsConfig(imageAt(level), change) === undefined).toBe(isAllowed);
});

test('a downgrade must be unsafe, and no topic may still allow gaps', () => {
  expect(checkOffsetGapsDowngrade(imageAt(1), { isUnsafe: true })).toBeUndefined();
  expect(checkOffsetGapsDowngrade(imageAt(1), { isUnsafe: false })).toBeDefined();
  expect(checkOffsetGapsDowngrade(imageAt(1, gaps), { isUnsafe: true })).toBeDefined();
});
