/** The acknowledgements that one request carries for one partition. The leader applies all of them or none. */

/**
 * The acknowledgement types of the wire protocol. `gap` marks an acquired offset that has no record to deliver.
 * `return` releases a record that the application could not process. Tidelog does not count that as a delivery.
 */
const acknowledgeTypes = { gap: 0, accept: 1, release: 2, return: 2, reject: 3, renew: 4 } as const;

export type AcknowledgeType = keyof typeof acknowledgeTypes;

export interface AcknowledgementBatch {
  readonly firstOffset: number;
  lastOffset: number;
  readonly acknowledgeTypes: [number];
  isUndelivered?: true;
}

export class Acknowledgements {
  readonly #types = new Map<number, AcknowledgeType>();
  #hasRenewals = false;

  get types(): ReadonlyMap<number, AcknowledgeType> {
    return this.#types;
  }

  /** True if the request must set IsRenewAck. */
  get hasRenewals(): boolean {
    return this.#hasRenewals;
  }

  /** Adds an acknowledgement. It replaces an earlier one for the same offset. */
  add(offset: number, type: AcknowledgeType): void {
    this.#types.set(offset, type);
    this.#hasRenewals ||= type === 'renew';
  }

  /** Returns ascending batches that do not overlap, one for each run of adjacent offsets with the same type. */
  toBatches(): AcknowledgementBatch[] {
    const batches: AcknowledgementBatch[] = [];
    let last: AcknowledgementBatch | undefined;
    for (const offset of [...this.#types.keys()].sort((one, other) => one - other)) {
      const type = this.#types.get(offset) ?? 'gap';
      if (last?.lastOffset === offset - 1 && this.#types.get(offset - 1) === type) {
        last.lastOffset = offset;
        continue;
      }
      last = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [acknowledgeTypes[type]] };
      if (type === 'return') last.isUndelivered = true;
      batches.push(last);
    }
    return batches;
  }
}
