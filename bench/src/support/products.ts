/** Selects the brokers to compare: Tidelog, and Apache Kafka if Java and its jars are available. */
import type { BenchmarkContext } from './benchmark.ts';
import { tidelog, type Product } from './broker-process.ts';
import { findKafka } from './kafka-jars.ts';

/** Returns the available products, starting with Tidelog. */
export function products({ skip }: BenchmarkContext, what: string): readonly Product[] {
  const kafka = findKafka();
  if (!('missing' in kafka)) return [tidelog, { name: 'kafka', jars: kafka }];
  skip(`${what} compared with Apache Kafka: ${kafka.missing}`);
  return [tidelog];
}

/** Collects samples by product name. */
export class ProductSamples<Sample> {
  readonly samples = new Map<Product['name'], Sample[]>();

  add(product: Product['name'], sample: Sample): void {
    const before = this.samples.get(product) ?? [];
    this.samples.set(product, [...before, sample]);
  }

  /** Extracts one value from each sample. Returns Tidelog's values, with Kafka's as the baseline. */
  results(of: (sample: Sample) => number): {
    readonly values: readonly number[];
    readonly against: { readonly name: string; readonly values: readonly number[] } | undefined;
  } {
    const theirs = this.samples.get('kafka');
    const against = theirs === undefined ? undefined : { name: 'Apache Kafka', values: theirs.map(of) };
    return { values: (this.samples.get('tidelog') ?? []).map(of), against };
  }
}
