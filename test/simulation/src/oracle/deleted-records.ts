/**
 * Tracks the offset below which each partition's records may have been deleted by DeleteRecords or retention. Those
 * records may be missing on any replica, even if the deletion was never acknowledged. No other record may be missing.
 */
export class DeletedRecords {
  readonly #ends = new Map<string, number>();
  readonly #backdatedEnds = new Map<string, number>();

  allowBelow(partition: string, offset: number): void {
    this.#ends.set(partition, Math.max(offset, this.endOf(partition)));
  }

  /** Records that a leader whose clock is days behind assigned timestamps to records up to `end` (seed 12013073). */
  onBackdated(partition: string, end: number): void {
    this.#backdatedEnds.set(partition, Math.max(end, this.#backdatedEnds.get(partition) ?? 0));
  }

  /**
   * Records a deletion by retention.ms. No record gets that old during a run, so the deletion is legitimate only for
   * records that a leader with a wrong clock gave old timestamps.
   */
  onAged(partition: string, offset: number): void {
    if (offset <= (this.#backdatedEnds.get(partition) ?? 0)) this.allowBelow(partition, offset);
  }

  /** Returns the offset below which records may have been deleted, or 0 if none may. */
  endOf(partition: string): number {
    return this.#ends.get(partition) ?? 0;
  }
}
