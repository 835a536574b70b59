/**
 * How far an operator has asked for the records of a partition to be deleted, or retention.bytes has done so. What is
 * below may be gone from then on, on some replicas or on all, also when nobody has said that it was done; nothing else
 * may be.
 */
export class DeletedRecords {
  readonly #ends = new Map<string, number>();
  readonly #backdatedEnds = new Map<string, number>();

  onAsked(partition: string, offset: number): void {
    this.#ends.set(partition, Math.max(offset, this.endOf(partition)));
  }

  /** A leader whose clock is days behind has put its time on records up to here (seed 12013073). */
  onBackdated(partition: string, end: number): void {
    this.#backdatedEnds.set(partition, Math.max(end, this.#backdatedEnds.get(partition) ?? 0));
  }

  /** retention.ms has deleted so far. No run is long enough for that, but with records that were old when they came. */
  onAged(partition: string, offset: number): void {
    if (offset <= (this.#backdatedEnds.get(partition) ?? 0)) this.onAsked(partition, offset);
  }

  /** 0: nothing was to be deleted. */
  endOf(partition: string): number {
    return this.#ends.get(partition) ?? 0;
  }
}
