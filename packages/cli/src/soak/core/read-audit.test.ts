import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { ReadAudit, sumOf, type AuditCounts, type AuditOptions } from './read-audit.ts';
import { SendLedger, type Outcome } from './send-ledger.ts';

const outcomes: Readonly<Record<string, Outcome>> = { '+': 'acknowledged', x: 'aborted', '?': 'unknown' };

/** `sends` has one character for each record: + acknowledged, x aborted, ? unknown. */
function ledgerOf(sends: string, capacity?: number): SendLedger {
  const ledger = new SendLedger(capacity);
  for (const symbol of sends) ledger.settle(ledger.next(), must(outcomes[symbol]));
  return ledger;
}

/** `reads` lists `number@offset` for each record. The offset defaults to the position. Omits the counts of 0. */
function audit(sends: string, reads: string, options?: AuditOptions & { logStart?: number }): Partial<AuditCounts> {
  const ledger = ledgerOf(sends);
  const reader = new ReadAudit(ledger, options);
  for (const [position, read] of (reads.match(/\S+/g) ?? []).entries()) {
    const [number = 0, offset = position] = read.split('@').map(Number);
    if (reader.isBeyondRetention) reader.onLogStart(options?.logStart ?? 0, number);
    reader.onRead({ number, offset });
  }
  reader.onEnd(ledger.sent);
  return Object.fromEntries(Object.entries(reader.counts).filter(([, count]) => count > 0));
}

test.each<[string, string, string, Partial<AuditCounts>]>([
  ['a complete log', '+x++', '0 2 3', { checked: 3 }],
  ['a redelivery', '+++', '0@0 1@1 0@0 1@1 2@2', { checked: 3 }],
  ['unknown outcomes, which can be absent, late or repeated', '??+?', '2 0 3 3', { checked: 1 }],
  ['a gap', '++?+', '3', { checked: 1, lost: 2 }],
  ['a missing end', '+++', '0', { checked: 1, lost: 2 }],
  ['a truncation after a read', '+++', '0@0 1@1 2@1', { checked: 3, lost: 1 }],
  ['a duplicate', '++', '0 1 1 0', { checked: 2, duplicated: 2 }],
  ['a reordering', '+++', '0 2 1', { checked: 3, reordered: 1 }],
  ['an aborted record', '+x+', '0 1 2', { checked: 2, aborted: 1 }],
  ['a late aborted record', 'x+', '1 0', { checked: 1, aborted: 1 }],
  ['a record that was not sent', '+', '0 7', { checked: 1, corrupt: 1 }],
])('counts %s', (_, sends, reads, expected) => {
  expect(audit(sends, reads)).toEqual(expected);
});

test.each<[string, string, number, Partial<AuditCounts>]>([
  ['old records are unchecked', '3@3 4@4 5@5', 3, { checked: 3 }],
  ['records that it must keep are lost', '5@5', 5, { checked: 1, lost: 1 }],
  ['a hole after a remaining record is a loss', '0@0 3@3 4@4 5@5', 0, { checked: 4, lost: 2 }],
  ['records that were read before their deletion are checked', '0 1 2 3 4 5', 3, { checked: 6 }],
])('with retention, %s', (_, reads, logStart, expected) => {
  expect(audit('++++++', reads, { retainedRecords: 2, logStart })).toEqual(expected);
});

test('a record that is read before its outcome is known is judged afterward', () => {
  const ledger = new SendLedger();
  const reader = new ReadAudit(ledger);
  const first = ledger.next();
  const second = ledger.next();
  reader.onRead({ number: second, offset: 0 });
  ledger.settle(second, 'aborted');
  expect(reader.counts).toEqual(sumOf([]));
  ledger.settle(first, 'acknowledged');
  reader.onEnd(ledger.sent);
  expect(reader.counts).toMatchObject({ lost: 1, aborted: 1 });
});

test('records whose outcomes are forgotten are neither checked nor lost', () => {
  const ledger = ledgerOf('+x++++', 2);
  const reader = new ReadAudit(ledger);
  for (const number of [1, 2, 4, 5]) reader.onRead({ number, offset: number });
  reader.onEnd(ledger.sent);
  expect(reader.counts).toEqual({ ...sumOf([]), checked: 2 });
});

test('a correct log passes however it is redelivered, and the removal of any acknowledged record is one loss', () => {
  for (let seed = 0; seed < 300; seed++) {
    const random = new SeededRandom(seed);
    const below = (limit: number): number => Math.floor(random.next() * limit);
    const sends = Array.from({ length: 40 }, () => '+++x?'.charAt(below(5)));
    const acknowledged = sends.flatMap((symbol, number) => (symbol === '+' ? [number] : []));
    const removed = seed % 2 === 0 ? undefined : acknowledged[below(acknowledged.length)];
    const log = [...sends.keys()].filter((number) => {
      return number !== removed && (sends[number] === '+' || (sends[number] === '?' && below(2) === 0));
    });
    const reads: string[] = [];
    for (let at = 0; at < log.length; at = below(10) === 0 ? below(at + 1) : at + 1) reads.push(`${log[at]}@${at}`);
    const { checked, lost = 0, ...others } = audit(sends.join(''), reads.join(' '));
    const expectedLost = removed === undefined ? 0 : 1;
    expect([checked, lost, others], `seed ${seed}`).toEqual([acknowledged.length - expectedLost, expectedLost, {}]);
  }
});

test('a consumer that has read a record before its acknowledgment lags once later records are acknowledged', () => {
  const ledger = new SendLedger();
  const audit = new ReadAudit(ledger);
  const number = ledger.next();
  audit.onRead({ number, offset: 0 });
  ledger.settle(number, 'acknowledged');
  expect(audit.isCaughtUp).toBe(true);
  ledger.settle(ledger.next(), 'acknowledged');
  expect(audit.isCaughtUp).toBe(false);
});
