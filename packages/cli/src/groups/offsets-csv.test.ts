import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { csvLine, parseOffsetsCsv } from './offsets-csv.ts';

const position = { topic: 'orders', partition: 0, offset: 5 };

test.for(['"billing","orders","0","5"\r\n', 'billing, orders, 0, 5\n\n', ' "billing" , orders ," 0", 5 \r,,,\r'])(
  '%j is read like a clean line',
  (text) => {
    expect(parseOffsetsCsv(text, 'file', ['billing'])).toEqual([{ group: 'billing', ...position }]);
  },
);

test.for(['orders;0;5', 'topic,partition,offset', 'orders,0,1.2E+11', 'a,b,orders,0,5', '"orders,0,5'])(
  '%j is rejected',
  (text) => expect(() => parseOffsetsCsv(text, 'file', [])).toThrow(/^file:/),
);

test('no exported cell is a formula, and every line imports unchanged', async () => {
  expect(csvLine({ group: '=1+1', ...position })).toBe("'=1+1,orders,0,5");
  const groups = fc.string({ unit: fc.constantFrom(...'=+-@\'",; \t\r\n\\aé'.split('')), minLength: 1 });
  const property = fc.property(groups, fc.constantFrom('orders', '-1-1'), (group, topic) => {
    const line = csvLine({ ...position, group, topic });
    expect(line).not.toMatch(/^"?\s*[=+@-]|[\r\n]|,-1-1/);
    expect(parseOffsetsCsv(line, 'file', [group, `'${group}`])).toEqual([{ ...position, group, topic }]);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test("an export of Kafka's tool, which marks no text, is imported", () => {
  expect(parseOffsetsCsv('=1+1,orders,0,5', 'file', ['=1+1'])).toEqual([{ group: '=1+1', ...position }]);
});
