/**
 * Some facts of one kind with the lines that tell them. A line is made anew only when its value or its labels have
 * changed since the last scrape.
 */
import type { HasSameLabels, Here, Naming, Read } from './metric-naming.ts';
import { labelText, lineText } from './metrics-text.ts';

/** What one function has read off the facts. */
interface Column {
  /** NaN: there is nothing to say. */
  readonly values: Float64Array;
  /** The scrape that it was read for. */
  readAt: number;
  /** The last scrape that found another value. */
  changedAt: number;
}

interface Lines {
  readonly text: string;
  readonly madeAt: number;
}

export class MetricLineCache<Fact> {
  readonly #here: Here;
  readonly #hasSameLabels: HasSameLabels<Fact>;
  #scrape = 0;
  #facts: readonly Fact[] = [];
  /** Those whose labels are known: the facts of an earlier scrape, which may be other objects. */
  #labelled: readonly Fact[] = [];
  readonly #labels = new Map<Naming<Fact>['labels'], readonly string[]>();
  readonly #columns = new Map<Read<Fact>, Column>();
  readonly #lines = new Map<string, Lines>();

  constructor(here: Here, hasSameLabels: HasSameLabels<Fact>) {
    this.#here = here;
    this.#hasSameLabels = hasSameLabels;
  }

  /** Another scrape, and what there is to tell. */
  begin(facts: readonly Fact[]): void {
    this.#scrape++;
    this.#facts = facts;
    const before = this.#labelled;
    if (facts.length === before.length && facts.every((fact, i) => this.#hasSameLabels(fact, before[i] ?? fact)))
      return;
    this.#labelled = facts;
    this.#labels.clear();
    this.#columns.clear();
    this.#lines.clear();
  }

  linesOf(name: string, labels: Naming<Fact>['labels'], read: Read<Fact>): string {
    const { values, changedAt } = this.#read(read);
    const known = this.#lines.get(name);
    if (known !== undefined && known.madeAt >= changedAt) return known.text;
    const texts = this.#labelTexts(labels);
    let text = '';
    for (const [i, value] of values.entries()) {
      if (!Number.isNaN(value)) text += lineText(name, texts[i] ?? '', value);
    }
    this.#lines.set(name, { text, madeAt: this.#scrape });
    return text;
  }

  #read(read: Read<Fact>): Column {
    let column = this.#columns.get(read);
    if (column === undefined) {
      column = { values: new Float64Array(this.#facts.length).fill(NaN), readAt: 0, changedAt: this.#scrape };
      this.#columns.set(read, column);
    }
    if (column.readAt === this.#scrape) return column;
    column.readAt = this.#scrape;
    const { values } = column;
    for (const [i, fact] of this.#facts.entries()) {
      const value = read(fact) ?? NaN;
      if (Object.is(value, values[i])) continue;
      values[i] = value;
      column.changedAt = this.#scrape;
    }
    return column;
  }

  #labelTexts(labels: Naming<Fact>['labels']): readonly string[] {
    let texts = this.#labels.get(labels);
    if (texts === undefined) {
      const all = this.#facts.map((fact) => labelText(labels(fact, this.#here)));
      // A string that was added up is a tree, which would be walked through for each line that it is in.
      texts = all.join('\n').split('\n');
      this.#labels.set(labels, texts);
    }
    return texts;
  }
}
