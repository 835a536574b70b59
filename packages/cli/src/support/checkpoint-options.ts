/** The options with which `backup restore`, `restore-topic` and `verify` choose a checkpoint of the backup. */
import { parseDate } from '@tidelog/base/typed-input';
import { durationMs } from '@tidelog/base/units';
import { InvalidArgumentError, type Command } from 'commander';
import { confirmTime, type TimeUse } from './dates.ts';

const maxClockSkewMs = 60_000;

export interface CheckpointFlags {
  /** Milliseconds since the epoch. */
  readonly at?: number;
  readonly newest?: boolean;
}

export function withCheckpointOptions(command: Command, use: TimeUse): Command {
  return command
    .option('--at <time>', 'use the backup as of a time such as 2026-03-01T14:05:00Z, or an age such as 30m', (text) =>
      pastTime(text, use),
    )
    .option('--newest', 'also accept a partial checkpoint, which is newer but may split transactions or skip work');
}

/** A future time is rejected, because a wrong time zone would otherwise select the state after the mistake. */
function pastTime(text: string, use: TimeUse): number {
  confirmTime('--at', text, use);
  const ageMs = durationMs(text);
  const time = Number.isNaN(ageMs) ? parseDate(text) : Date.now() - ageMs;
  if (!(time >= 0))
    throw new InvalidArgumentError('Expected a time such as 2026-03-01T14:05:00Z, or an age such as 30m.');
  if (time > Date.now() + maxClockSkewMs)
    throw new InvalidArgumentError(`${timeText(time)} is in the future. Check the time zone.`);
  return time;
}

/** Formats a time so that `--at` accepts it. */
export function timeText(time: number): string {
  return new Date(time).toISOString();
}
