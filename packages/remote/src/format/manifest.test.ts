import { expect, test } from 'vitest';
import { manifestFormat, pageFormat } from './manifest.ts';

// A page needs 1,024 segments, so the server's format fixtures have none.
test('the format of a manifest page is frozen', () => {
  const sizes = { dataBytes: 4, footerBytes: 6, snapshotBytes: 7 };
  const page = {
    key: 'p',
    segments: [{ key: 's', baseOffset: 1, nextOffset: 2, maxTimestamp: 3, appendedAt: 5, ...sizes }],
  };
  const stored = Buffer.from(
    'VExNULCNoksAAAAAADcCcAICcwAAAAAAAAABAAAAAAAAAAIAAAAAAAAAAwAAAAAAAAAEAAAAAAAAAAUAAAAGAAAABwAA',
    'base64',
  );
  expect(pageFormat.decode('p', stored)).toEqual(page);
  expect(pageFormat.encode(page).toBuffer()).toEqual(stored);
});

test("the format of a manifest's reference to a page is frozen", () => {
  const manifest = {
    key: 'm',
    topicId: 'TTTTTTTTTTTTTTTTTTTTTQ',
    partition: 0,
    segments: [],
    epochs: [],
    pages: [{ key: 'p', baseOffset: 1, nextOffset: 2, maxTimestamp: 3, dataBytes: 4, segmentCount: 5 }],
  };
  const stored = Buffer.from(
    'VExNRqiIW6wAAAAAAEECbU000000000000000000000AAAAAAgJwAAAAAAAAAAEAAAAAAAAAAgAAAAAAAAADAAAAAAAAAAQAAAAFAAEBAA==',
    'base64',
  );
  expect(manifestFormat.decode('m', stored)).toEqual(manifest);
  expect(manifestFormat.encode(manifest).toBuffer()).toEqual(stored);
});
