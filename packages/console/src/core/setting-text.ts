/** Describes a configuration value in readable units, such as `7 days` for `retention.ms=604800000`. */
import { bytesText, durationText } from './format.ts';

/** Java's `Long.MAX_VALUE`, which Kafka uses to mean "no limit". */
const longMax = '9223372036854775807';

export function settingText(name: string, value: string | null): string | undefined {
  if (value === longMax || (value === '-1' && /retention|\.(ms|bytes)$/.test(name))) return 'no limit';
  const number = Number(value);
  if (value === null || value === '' || !(number >= 1000)) return undefined;
  if (name.endsWith('.ms')) return durationText(number);
  return name.endsWith('.bytes') ? bytesText(number) : undefined;
}
