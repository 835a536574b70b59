/** Describes a configuration value in readable units, such as `7 days` for `retention.ms=604800000`. */
import { exactBytesText } from '@tidelog/base/format';
import { exactDurationText, isSizeKey, unitMsOf, withoutUnit } from '@tidelog/base/units';

/** Java's `Long.MAX_VALUE`, which Kafka uses to mean "no limit". */
const longMax = '9223372036854775807';

export function settingText(name: string, value: string | null): string | undefined {
  if (value === longMax || (value === '-1' && /retention|\.(ms|bytes)$/.test(name))) return 'no limit';
  const number = Number(value);
  if (value === null || value === '' || !(number > 0)) return undefined;
  const unitMs = unitMsOf(name);
  if (!Number.isSafeInteger(number)) return undefined;
  if (unitMs !== undefined) return exactDurationText(number * unitMs);
  return isSizeKey(name) ? exactBytesText(number) : undefined;
}

/** The value to save for the text in a field, or undefined if the text is invalid, and an explanation of either. */
export interface TypedSetting {
  readonly value: string | undefined;
  readonly meaning: string;
}

export function typedSetting(name: string, text: string): TypedSetting {
  try {
    const isUnlimited = text.trim().toLowerCase() === 'no limit';
    const unlimited = name.includes('retention') && !name.includes('delete.retention') ? '-1' : longMax;
    const value = isUnlimited ? unlimited : withoutUnit(name, text);
    return { value, meaning: exactText(name, value.trim()) };
  } catch (error) {
    return { value: undefined, meaning: (error as Error).message.replace(/^i/, 'I') };
  }
}

function exactText(name: string, value: string): string {
  const unitMs = unitMsOf(name);
  if (unitMs === undefined && !isSizeKey(name)) return '';
  if (settingText(name, value) === 'no limit') return 'No limit';
  if (!/^\+?\d+$/.test(value))
    return `Accepts a unit, as in ${unitMs === undefined ? '500MB or 10GiB' : '30m, 12h or 7d'}`;
  const number = Number(value);
  if (unitMs !== undefined) return exactDurationText(number * unitMs);
  return exactBytesText(number);
}
