import { expect, test } from 'vitest';
import { Ledger, maxEntries } from './ledger.ts';
import type { LogView } from './view.ts';

/** Builds a log from its values. The first letter of a value is its key, and `-` is a missing offset. */
function logOf(text: string, startOffset = 0): LogView {
  const slots = text
    .split(' ')
    .map((value, i) => ({ key: value[0], value, offset: startOffset + i, batch: 0, segment: 0 }));
  const endOffset = startOffset + slots.length;
  return { startOffset, highWatermark: endOffset, endOffset, records: slots.filter(({ value }) => value !== '-') };
}

function ledgerWith(text: string): Ledger {
  const ledger = new Ledger();
  for (const { key, value } of logOf(text).records) {
    ledger.onSent(key, value);
    ledger.onAcknowledged(value, 0);
  }
  ledger.onRead(0, logOf(text));
  return ledger;
}

test.each([
  { change: 'retention', log: logOf('A2', 2), lost: 0, duplicated: 0 },
  { change: 'compaction', log: logOf('- B1 A2'), lost: 0, duplicated: 0 },
  { change: 'a hole without a successor', log: logOf('A1 - A2'), lost: 1, duplicated: 0 },
  { change: 'a truncation', log: logOf('A1'), lost: 2, duplicated: 0 },
  { change: 'a diverged log', log: logOf('A1 B1 A3 A4'), lost: 1, duplicated: 0 },
  { change: 'a retry', log: logOf('A1 B1 A2 A2'), lost: 0, duplicated: 1 },
  { change: 'a retry after a truncation', log: logOf('A1 B1 C1 A2'), lost: 0, duplicated: 0 },
])('after $change, $lost are lost and $duplicated duplicated', ({ log, lost, duplicated }) => {
  const ledger = ledgerWith('A1 B1 A2');
  ledger.onRead(0, log);
  expect(ledger.counters).toMatchObject({ lost, duplicated });
});

test('a missing record counts as lost only if it was acknowledged', () => {
  const ledger = ledgerWith('A1');
  ledger.onSent('B', 'B1');
  ledger.onRead(0, logOf('A1 B1'));
  ledger.onRead(0, logOf('A1'));
  expect(ledger.counters.lost).toBe(0);
  ledger.onAcknowledged('B1', 0);
  ledger.onRead(0, logOf('A1'));
  expect(ledger.counters.lost).toBe(1);
});

test('the totals include the records that the ledger no longer checks', () => {
  const ledger = ledgerWith('A1 B1');
  ledger.onRead(0, logOf('A1 A1'));
  for (let i = 0; i < maxEntries; i++) ledger.onSent('C', `C${i}`);
  expect(ledger.counters).toEqual({ sent: maxEntries + 2, acknowledged: 2, failed: 0, lost: 1, duplicated: 1 });
});
