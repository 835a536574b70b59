/**
 * Shortens long label values for one scrape. Clients choose group IDs, client IDs and transactional IDs of up to
 * 32 KiB, and each is repeated in many series. A hash of the full value keeps the series distinct.
 */
import { hash } from 'node:crypto';
import type { Sample } from './metrics-registry.ts';

/** Longer than any topic name. */
const maxLength = 255;
const hashLength = 16;

export class LabelShortener {
  readonly #shortened = new Map<string, string>();

  shorten(sample: Sample): Sample {
    let { labels } = sample;
    for (const name in labels) {
      const value = labels[name] ?? '';
      if (value.length > maxLength) labels = { ...labels, [name]: this.#shortValue(value) };
    }
    return labels === sample.labels ? sample : { ...sample, labels };
  }

  #shortValue(value: string): string {
    let short = this.#shortened.get(value);
    if (short === undefined) {
      short = `${value.slice(0, maxLength - hashLength - 1)}~${hash('sha256', value).slice(0, hashLength)}`;
      this.#shortened.set(value, short);
    }
    return short;
  }
}
