/**
 * `tidelog debug top`: shows topic throughput and consumer lag. On a terminal it redraws one screen. Otherwise it
 * prints each frame as plain text, or as one line of JSON with --json.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka } from '@tidelog/client';
import { bytesText } from '@tidelog/base';
import { allVisible, readGroups, readOffsets, readTopics } from '@tidelog/operations';
import type { Command } from 'commander';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { LineOutput } from '../../support/line-output.ts';
import { tableText } from '../../support/output.ts';
import { onStopSignal } from '../../support/stop-signal.ts';
import { milliseconds } from '../../support/units.ts';
import { frameOf, type Frame, type GroupRow, type Snapshot, type TopicRow } from '../../top/core/frame.ts';

interface TopFlags extends CommonFlags {
  readonly interval: string;
  readonly frames?: string;
}

const examples = `
Examples:
  tidelog debug top                                refresh until Ctrl-C
  tidelog debug top --frames 1                     measure for two seconds and exit
  tidelog debug top --frames 60 --interval 60000 --json >> activity.jsonl`;

export function addTop(debug: Command): void {
  withCommonOptions(debug.command('top').description('show live topic throughput and consumer group lag'))
    .option('--interval <ms>', 'refresh interval', milliseconds, '2000')
    .option(
      '--frames <n>',
      'exit after this many screen updates (default: 1 if the output is not a terminal)',
      wholeNumber,
    )
    .addHelpText('after', examples)
    .action((flags: TopFlags) => withClient(flags, (kafka) => watch(kafka, flags)));
}

async function watch(kafka: Kafka, flags: TopFlags): Promise<void> {
  const isScreen = process.stdout.isTTY && flags.json !== true;
  const frames = Number(flags.frames ?? (process.stdout.isTTY ? Infinity : 1));
  const output = new LineOutput();
  const stopping = new AbortController();
  using _ = onStopSignal(() => stopping.abort());
  let before = await takeSnapshot(kafka);
  if (isScreen) output.text('Loading...\r');
  await output.flush({ all: true });
  for (let shown = 0; shown < frames; shown++) {
    await sleep(Number(flags.interval), undefined, { signal: stopping.signal }).catch(() => undefined);
    if (stopping.signal.aborted) return;
    const now = await takeSnapshot(kafka);
    const frame = frameOf(before, now);
    before = now;
    if (flags.json === true) output.line(JSON.stringify({ at: new Date(), ...frame }));
    else if (isScreen) output.text(`\u001b[H\u001b[J${screen(frame, process.stdout.rows)}`);
    else output.text(`${new Date().toISOString()}\n${screen(frame, Infinity)}\n`);
    await output.flush({ all: true });
  }
}

async function takeSnapshot(kafka: Kafka): Promise<Snapshot> {
  const [topics, groups] = await Promise.all([readTopics(kafka, allVisible), readGroups(kafka, allVisible)]);
  const partitions = topics.flatMap(({ name: topic, partitions: count }) => {
    return Array.from({ length: count }, (_, partition) => ({ topic, partition }));
  });
  const offsets = await readOffsets(kafka.admin, partitions, 'latest');
  const ends = new Map<string, number>();
  const unavailable = new Map<string, number>();
  for (const { topic, partition } of partitions) {
    const end = offsets.get(`${topic}-${partition}`);
    if (end === undefined) unavailable.set(topic, (unavailable.get(topic) ?? 0) + 1);
    else ends.set(topic, (ends.get(topic) ?? 0) + end);
  }
  return {
    at: performance.now(),
    topics: topics.map(({ name, partitions: count, bytes }) => {
      return { name, partitions: count, unavailable: unavailable.get(name) ?? 0, end: ends.get(name) ?? 0, bytes };
    }),
    groups: groups.map(({ groupId, state, lag }) => ({ groupId, state, lag })),
  };
}

/** Renders the topic and group tables within `rows` lines. The groups get up to half of the lines. */
function screen({ topics, groups }: Frame, rows: number): string {
  const availableRows = Math.max(2, rows - 5);
  const groupRows = Math.min(groups.length, Math.floor(availableRows / 2));
  const shown = topics.slice(0, availableRows - groupRows);
  const shownGroups = groups.slice(0, availableRows - shown.length);
  return `${tableText(shown, topicColumns)}\n\n${tableText(shownGroups, groupColumns)}\n`;
}

const number = (value: number): string => Math.round(value).toLocaleString('en');

const topicColumns = [
  { title: 'TOPIC', value: ({ name }: TopicRow) => name },
  { title: 'PARTITIONS', value: ({ partitions }: TopicRow) => partitions, right: true },
  { title: 'RECORDS/S', value: (row: TopicRow) => number(row.recordsPerSecond), right: true },
  { title: 'BYTES/S', value: (row: TopicRow) => bytesText(row.bytesPerSecond), right: true },
  { title: 'SIZE', value: ({ bytes }: TopicRow) => bytesText(bytes), right: true },
];

const groupColumns = [
  { title: 'GROUP', value: ({ groupId }: GroupRow) => groupId },
  { title: 'STATE', value: ({ state }: GroupRow) => state },
  { title: 'LAG', value: ({ lag }: GroupRow) => (lag === undefined ? 'unknown' : number(lag)), right: true },
  {
    title: 'LAG/S',
    value: ({ lagPerSecond }: GroupRow) =>
      lagPerSecond === undefined ? '-' : `${lagPerSecond > 0 ? '+' : ''}${number(lagPerSecond)}`,
    right: true,
  },
];
