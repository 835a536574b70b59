import { expect, test } from 'vitest';
import { hiddenSettings } from './hidden-settings.ts';

const parse = (text: string) => new Map(text.split(' ').map((pair) => pair.split('=') as [string, string]));

test.each([
  ['log.retention.hours=720', 'log.retention.ms=3600000', '--delete-config log.retention.ms'],
  ['log.retention.hours=1', 'log.retention.ms=3600000', undefined],
  ['log.retention.hours=-1', 'log.retention.ms=-1', undefined],
  ['log.retention.hours=720 log.retention.minutes=60', 'log.retention.ms=3600000', undefined],
  ['log.retention.bytes=5', 'log.retention.ms=3600000', undefined],
  ['max.connections=5', 'max.connections=6', '--delete-config max.connections'],
  ['unclean.leader.election.enable=TRUE', 'unclean.leader.election.enable=true', undefined],
  ['min.insync.replicas=2', 'min.insync.replicas=1', '--add-config min.insync.replicas=2'],
  ['min.insync.replicas=1', 'min.insync.replicas=2', undefined],
  ['ssl.key.password=a', 'ssl.key.password=b', undefined],
])('the static %s with the dynamic default %s needs the change %s', (staticConfig, dynamic, change) => {
  const commands = hiddenSettings(parse(staticConfig), parse(dynamic)).map(({ command }) => command);
  expect(commands).toEqual(change === undefined ? [] : [expect.stringContaining(change)]);
});
