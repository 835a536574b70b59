/** Test helpers for other packages. */
export { framed, requestFrame, startListener, until, world, type RawClient, type Running } from './wire.ts';
