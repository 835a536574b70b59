/** Checks the time zones of the dates in command-line options. */
import { parseDate } from '@tidelog/base/typed-input';
import { InvalidArgumentError } from 'commander';

const withoutZone = /^(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}[\d:.]*))?\s*$/i;

export function lacksZone(text: string): boolean {
  return withoutZone.test(text);
}

/** Whether a command only reads, or changes something. */
export type TimeUse = 'reads' | 'changes';

/**
 * Prints the instant that an option's text means, unless it was typed in UTC. Ignores text that is no date.
 *
 * @throws If the command changes something, and the text means another instant in UTC than in the local zone.
 */
export function confirmTime(option: string, text: string | undefined, use: TimeUse): void {
  if (text === undefined || Number.isNaN(parseDate(text)) || text.endsWith('Z')) return;
  const [, day, time = '00:00'] = withoutZone.exec(text) ?? [];
  const typed = `${day}T${time}`;
  const offsetMinutes = Math.round((Date.parse(`${typed}Z`) - Date.parse(typed)) / 60_000);
  if (use === 'changes' && day !== undefined && offsetMinutes !== 0) {
    throw new InvalidArgumentError(
      `${option} ${text} has no time zone: ` +
        `write ${typed}${offsetText(offsetMinutes)} for local time, or ${typed}Z for UTC`,
    );
  }
  console.error(`${option} ${text} is ${new Date(parseDate(text)).toISOString()}.`);
}

function offsetText(minutes: number): string {
  const hoursAndMinutes = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${minutes < 0 ? '-' : '+'}${hoursAndMinutes}`;
}
