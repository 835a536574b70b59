/** Test helpers for other packages. */
export { framed, requestFrame, startListener, until, world, type RawClient, type RunningListener } from './wire.ts';
