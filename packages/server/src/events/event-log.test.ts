import { readFileSync } from 'node:fs';
import { eventDefinitions, logEvent, noMetrics, silentLogger } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { EventLog } from './event-log.ts';

function start() {
  const time = new VirtualTime();
  const lines: string[] = [];
  const output = {
    ...silentLogger,
    info: (_: object, message: string) => void lines.push(message),
    open: () => Promise.resolve(),
  };
  const events = new EventLog({ world: time, logger: output, metrics: noMetrics }, 1);
  return { time, lines, events, logger: events.tap(output) };
}

test('a burst is summarized when its window ends, and hides no event of another principal', () => {
  const { time, lines, events, logger } = start();
  for (let n = 0; n < 1950; n++) logEvent(logger, { event: 'admin-change', message: 'flood', principal: 'User:a' });
  logEvent(logger, { event: 'admin-change', message: 'other', principal: 'User:b' });
  time.jump(10_000);
  expect(lines.slice(999)).toEqual(['flood', 'other', '950 more admin-change events']);
  expect(events.history.events.map(({ title }) => title.toLowerCase())).toEqual(lines);
});

test('events about many different groups are summarized too', () => {
  const { lines, events, logger } = start();
  for (let n = 0; n < 1000; n++) logEvent(logger, { event: 'group-expired', message: 'expired', group: `g${n}` });
  events.flush();
  expect(lines.slice(250)).toEqual(['750 more group-expired events']);
});

test('each controller epoch is one event, which only its leader logs', () => {
  const { lines, events } = start();
  for (const [leaderId, epoch] of [
    [1, 1],
    [-1, 1],
    [1, 1],
    [-1, 2],
    [2, 2],
    [1, 1],
  ] as const) {
    events.onController({ leaderId, epoch, isLeader: leaderId === 1 });
  }
  expect(events.history.events.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
  expect(lines).toEqual(['node 1 is the active controller in epoch 1']);
});

test('the documentation lists every event, and the warnings in bold', () => {
  const page = readFileSync(new URL('../../../../docs/operate/events.md', import.meta.url), 'utf8');
  for (const [name, { tone }] of Object.entries(eventDefinitions)) {
    expect(page).toContain(tone === 'bad' ? `**\`${name}\`**` : ` \`${name}\``);
  }
});
