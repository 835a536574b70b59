/**
 * What there is a lot of (partitions, topics, groups), written under the names that people's dashboards ask for: one
 * fact, and for each exporter that they may come from the name and the labels that it has there.
 */
import { MetricLineCache } from './metric-line-cache.ts';
import type { HasSameLabels, Here, Naming } from './metric-naming.ts';
import type { MetricsText } from './metrics-text.ts';

const factsPerStep = 100;

export class NamedMetrics {
  readonly #here: Here;
  readonly #sets: ReadonlySet<string>;

  constructor(here: Here, sets: readonly string[]) {
    this.#here = here;
    this.#sets = new Set(['tidelog', ...sets]);
  }

  /** Unless it is said otherwise, only the same object has the same labels. */
  of<Fact>(namings: readonly Naming<Fact>[], hasSameLabels: HasSameLabels<Fact> = Object.is): NamedFacts<Fact> {
    const wanted = namings.filter(({ set }) => this.#sets.has(set));
    return new NamedFacts(wanted, () => new MetricLineCache(this.#here, hasSameLabels));
  }
}

/** Facts of one kind. Most are as they were at the last scrape, and so are their lines. */
export class NamedFacts<Fact> {
  readonly #namings: readonly Naming<Fact>[];
  readonly #newStep: () => MetricLineCache<Fact>;
  #steps: readonly MetricLineCache<Fact>[] = [];

  constructor(namings: readonly Naming<Fact>[], newStep: () => MetricLineCache<Fact>) {
    this.#namings = namings;
    this.#newStep = newStep;
  }

  *write(out: MetricsText, facts: readonly Fact[]): Generator<undefined> {
    if (this.#namings.length === 0) return;
    const steps: MetricLineCache<Fact>[] = [];
    for (let from = 0; from < facts.length; from += factsPerStep) {
      const step = this.#steps[steps.length] ?? this.#newStep();
      step.begin(facts.slice(from, from + factsPerStep));
      steps.push(step);
      yield;
    }
    this.#steps = steps;
    for (const { labels, metrics } of this.#namings) {
      for (const [name, [help, read]] of Object.entries(metrics)) {
        out.family({ name, help, type: name.endsWith('_total') ? 'counter' : 'gauge' });
        for (const step of steps) {
          out.add(step.linesOf(name, labels, read));
          yield;
        }
      }
    }
  }
}
