import { silentLogger } from '@tidelog/base';
import { finding } from '@tidelog/operations';
import { expect, test } from 'vitest';
import { FindingLog } from './finding-log.ts';

function createLog(): { log: FindingLog; lines: string[] } {
  const lines: string[] = [];
  return { lines, log: new FindingLog({ ...silentLogger, info: (_, message) => void lines.push(message) }) };
}

test('a finding is logged when it appears and when it clears, and a note is not', () => {
  const { log, lines } = createLog();
  log.update([finding('disk-hung', 'Hung for 10 seconds.'), finding('empty-broker', 'A note.')]);
  log.update([finding('disk-hung', 'Hung for 15 seconds.')]);
  log.update([]);
  expect(lines).toEqual([
    'health finding raised: Hung for 10 seconds.',
    'health finding cleared: Hung for 10 seconds.',
  ]);
});

test('a burst of findings is spread over several updates', () => {
  const { log, lines } = createLog();
  const stalled = Array.from({ length: 15 }, (_, i) =>
    finding('group-offset-unchanged', 'Stalled.', { group: `group-${i}` }),
  );
  log.update(stalled);
  expect(lines).toHaveLength(10);
  log.update(stalled);
  expect(lines).toHaveLength(15);
});
