/**
 * Enforces docs/operate/stability.md with the fixtures in testdata/formats. Each has the data directory and the bucket
 * of a node that has lost power, and its feature levels. Never change or delete a fixture. After adding a feature
 * level, run this file with TIDELOG_GOLDEN=1 to add one.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { crc32c, must, silentLogger } from '@tidelog/base';
import { markerTable } from '@tidelog/log';
import { encodeRecord, knownFeatures, type MetadataRecord } from '@tidelog/metadata';
import { buildBatch } from '@tidelog/protocol';
import { readHistory, verifyBackup } from '@tidelog/remote';
import { describe, expect, test } from 'vitest';
import { supportedFeatures } from '../features.ts';
import { readImage } from '../storage/read-image.ts';
import { checkContents, writeContents } from '../testing/fixture-contents.ts';
import { FixtureNode, type Files } from '../testing/fixture-node.ts';
import { formatVersions } from '../testing/format-versions.ts';

const root = join(import.meta.dirname, '../testdata/formats');
const fixtures = (): string[] => readdirSync(root).filter((name) => /^\d+$/.test(name));
const levelsOf = (fixture: string): unknown => JSON.parse(readFileSync(join(root, fixture, 'levels.json'), 'utf8'));

/** A fixture has only some of the markers, because most of them follow a fault. */
const frozenMarkers = [
  'marker local-start.<offset>',
  'marker lost-segment.<from>-<to>',
  'marker remote-log.<incarnation>',
  'marker compaction-end.<offset>',
  'marker delete-horizon.<time>',
  'marker lost-end',
  'marker partial-download',
];

function filesOf(fixture: string, pattern = /^(data|bucket)\//): Map<string, Buffer> {
  const paths = readdirSync(join(root, fixture), { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => pattern.test(path) && statSync(join(root, fixture, path)).isFile());
  return new Map(paths.toSorted().map((path) => [path, readFileSync(join(root, fixture, path))]));
}

async function finalizedLevels({ kafka }: FixtureNode): Promise<unknown> {
  const features = Object.entries(await kafka.admin.describeFeatures());
  return Object.fromEntries(features.flatMap(([name, { level }]) => (level > 0 ? [[name, level]] : [])));
}

async function addFixture(levels: Record<string, number>): Promise<void> {
  await using node = await FixtureNode.create();
  await node.start();
  await node.kafka.admin.updateFeatures({ 'kraft.version': must(levels['kraft.version']) });
  await writeContents(node);
  node.losePower();
  const directory = join(root, String(fixtures().length + 1));
  // This fails if the directory exists, so no fixture is ever rewritten.
  mkdirSync(directory);
  writeFileSync(join(directory, 'levels.json'), `${JSON.stringify(levels, null, 2)}\n`);
  for (const [path, content] of node.files) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  }
}

test('a fixture has the highest feature levels of this build', async () => {
  const features = [...knownFeatures, ...supportedFeatures];
  const levels = Object.fromEntries(features.map(({ name, maxSupportedVersion }) => [name, maxSupportedVersion]));
  const exists = (): boolean => fixtures().some((fixture) => isDeepStrictEqual(levelsOf(fixture), levels));
  if (!exists() && process.env['TIDELOG_GOLDEN'] === '1') await addFixture(levels);
  expect(exists(), 'run this test with TIDELOG_GOLDEN=1 to add the fixture').toBe(true);
});

test('the markers of a log are frozen', () => {
  expect(Object.values(markerTable).map(({ name }) => `marker ${name}`)).toEqual(frozenMarkers);
});

describe.each(fixtures())('fixture %s', (fixture) => {
  test('has a metadata snapshot, and records that only the journal has', () => {
    expect(filesOf(fixture, /\.checkpoint$/).size).toBeGreaterThan(0);
    const journaled = [...filesOf(fixture, /^data\//)].filter(([, content]) => content.includes('journaled'));
    expect(journaled.map(([path]) => path)).toEqual([expect.stringMatching(/\.journal$/)]);
  });

  test('loads, and the node keeps its feature levels and their formats', async () => {
    const files = filesOf(fixture);
    await using node = await FixtureNode.create(files);
    await node.start();
    // The node could otherwise hide an unreadable file by rebuilding it, or by downloading the records.
    expect(
      node.problems.filter(({ message }) => /corrupt|rebuilding|starting without|truncating/.test(message)),
    ).toEqual([]);
    expect(node.files.get('data/journal-0/00000000000000000000.log')?.includes('journaled')).toBe(true);
    const { transactions } = await node.kafka.admin.describeTransactions(['transactions']);
    expect(transactions).toMatchObject({ state: 'Ongoing' });
    await checkContents(node);

    await writeContents(node, '2');
    expect(await finalizedLevels(node)).toEqual(levelsOf(fixture));
    // Only a running node has a journal, and only a stopped node has all other files.
    const journals = [...node.files].filter(([path]) => path.endsWith('.journal'));
    await node.stop();
    const frozen = [...formatVersions(files), 'clean shutdown marker v0', ...frozenMarkers];
    const written = formatVersions(new Map([...journals, ...node.files]));
    // A coordinator may add a record type, because older builds skip it.
    expect(written.filter((format) => !frozen.includes(format) && !/^__.* v0$/.test(format))).toEqual([]);
  });

  test('is restored from its bucket', async () => {
    await using node = await FixtureNode.create(filesOf(fixture, /^bucket\//));
    expect(await verifyBackup(node.bucket)).toMatchObject({ damage: [] });
    await node.restore();
    await node.start();
    await checkContents(node);
  });
});

describe('an unknown format', () => {
  const named = 'has the unknown format version 9';

  /** Changes each envelope with this magic in the bucket, and corrects its checksum. */
  function withEnvelopes(magic: string, change: (envelope: Buffer) => void): Files {
    const files = filesOf('1', /^bucket\//);
    for (const content of files.values().filter((one) => one.includes(magic))) {
      const envelope = content.subarray(content.indexOf(magic));
      change(envelope);
      envelope.writeUInt32BE(crc32c(envelope.subarray(8, 14 + envelope.readUInt32BE(10))), 4);
    }
    return files;
  }

  async function expectNoRestore(files: Files, message: string): Promise<void> {
    await using node = await FixtureNode.create(files);
    await expect(verifyBackup(node.bucket)).rejects.toThrow(message);
    await expect(node.restore()).rejects.toThrow(message);
    expect(isDeepStrictEqual(node.files, files)).toBe(true);
  }

  test.each(['TLCP', 'TLMD', 'TLTL', 'TLMF', 'TLSF', 'TLPS'])('of a %s object is not a lost object', async (magic) => {
    await using node = await FixtureNode.create(withEnvelopes(magic, (envelope) => envelope.writeInt16BE(9, 8)));
    const error = { isObjectFault: false, message: expect.stringContaining(named) };
    await expect(verifyBackup(node.bucket)).rejects.toMatchObject(error);
  });

  test('of the newest checkpoint does not make a restore use an older one', async () => {
    const newest = must([...filesOf('1', /^bucket\/checkpoints\//).keys()].at(-1));
    const changed = withEnvelopes('TLCP', (envelope) => {
      if (envelope.includes(newest.slice('bucket/'.length))) envelope.writeInt16BE(9, 8);
    });
    await expectNoRestore(changed, named);
    await expectNoRestore(filesOf('1', /^bucket\//).set(`${newest}-flag`, Buffer.alloc(1)), 'unknown format');
  });

  test('of a bucket without checkpoints is not reported as no backup', async () => {
    const files = filesOf('1', /^bucket\/(?!checkpoint)/);
    await expectNoRestore(files, 'unknown format');
    await using node = await FixtureNode.create(files);
    await expect(readHistory(node.bucket)).rejects.toThrow('unknown format');
  });

  test('that a feature level of the backup announces stops a restore', async () => {
    const level = encodeRecord({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
    const raised = encodeRecord({ type: 'featureLevel', name: 'share.version', featureLevel: 9 });
    const files = withEnvelopes('TLMD', (envelope) => raised.copy(envelope, envelope.indexOf(level)));
    await expectNoRestore(files, 'uses share.version level 9');
  });

  test.each<MetadataRecord>([
    { type: 'featureLevel', name: 'future.version', featureLevel: 1 },
    { type: 'noOp', requiredLevel: 1000 },
  ])('that a $type record announces stops the offline tools', async (record) => {
    const log = buildBatch({ records: [{ key: null, value: encodeRecord(record), timestamp: 0 }] });
    await using node = await FixtureNode.create(new Map([['data/00000000000000000000.log', log]]));
    expect(() => readImage(node.disk, silentLogger, { snapshot: '/data/00000000000000000000.log' })).toThrow('Upgrade');
  });

  test('of a data directory stops the node before it changes any file', async () => {
    const files = filesOf('1').set('data/meta.properties', Buffer.from('version=9\n'));
    await using node = await FixtureNode.create(files);
    await expect(node.start()).rejects.toThrow(named);
    expect(isDeepStrictEqual(node.files, files)).toBe(true);
  });

  test.each([
    ['groups-0/partition.metadata', 'version: 9\n'],
    ['groups-0/00000000000000000000.summary', `${crc32c(Buffer.from('{"version":9}'))}\n{"version":9}\n`],
    ['__cluster_metadata-0/quorum-state', '{"data_version":9}'],
  ])('of %s stops the node, which keeps the file', async (path, content) => {
    await using node = await FixtureNode.create(filesOf('1').set(`data/${path}`, Buffer.from(content)));
    await expect(node.start()).rejects.toThrow(named);
    expect(String(node.files.get(`data/${path}`))).toBe(content);
  });
});
