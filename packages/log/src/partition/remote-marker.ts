/** Maintains the file that marks a log whose older records may be only in remote storage. */
import { remoteMarkerName } from '../core/segment-names.ts';
import type { LogState } from './log-state.ts';
import { removeIfExists } from './segment-files.ts';

/**
 * Creates, replaces or removes the marker file. No sync is needed, because directory changes persist in order: if a
 * later segment deletion survives a power failure, so does the marker. Throws DiskError.
 */
export function setRemoteMarker(state: LogState, incarnation: number | undefined): void {
  if (state.remoteMarker === incarnation) return;
  if (state.remoteMarker !== undefined) removeIfExists(state, `${state.path}/${remoteMarkerName(state.remoteMarker)}`);
  state.remoteMarker = undefined;
  if (incarnation === undefined) return;
  state.context.handles.once(`${state.path}/${remoteMarkerName(incarnation)}`, 'write', () => undefined);
  state.remoteMarker = incarnation;
}
