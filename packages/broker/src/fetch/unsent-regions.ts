/**
 * Releases the file regions of a connection's unsent responses when the connection closes. `RequestContext.onSent`
 * never fires in that case. That is harmless for a buffer, but a region keeps a file open.
 */
import type { SegmentRegion } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';

type Region = Pick<SegmentRegion, 'release'>;

export class UnsentRegions {
  readonly #byConnection = new Map<number, Set<Region>>();

  add(context: Pick<RequestContext, 'connectionId' | 'onSent' | 'onDisconnect'>, region: Region): void {
    const { connectionId } = context;
    const known = this.#byConnection.get(connectionId);
    const regions = (known ?? new Set<Region>()).add(region);
    context.onSent(() => regions.delete(region));
    if (known !== undefined) return;
    this.#byConnection.set(connectionId, regions);
    context.onDisconnect(() => {
      this.#byConnection.delete(connectionId);
      for (const unsent of regions) unsent.release();
    });
  }
}
