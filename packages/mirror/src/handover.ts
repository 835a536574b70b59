/**
 * Lets the running mirror stop before a cutover claims its journal. The claim alone is safe, but the target would
 * reject the fenced mirror's next write, and warn its operator about that.
 */
import { sleep, type Millis, type Uuid } from '@tidelog/base';
import type { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';

/** A mirror that takes longer is probably dead or paused. */
const handoverMs: Millis = 5000;
const pollMs: Millis = 250;

/** Resolves when the owner of a loaded journal has stopped, or has had enough time for that. */
export async function requestHandover({ target }: MirrorOptions, journal: Journal): Promise<void> {
  const { world } = target.cluster;
  let owner = await journal.refresh('owner');
  if (owner?.intervalMs === undefined) return;
  await journal.requestStop(owner.id);
  const deadline = world.clock.monotonic() + handoverMs;
  while (owner?.intervalMs !== undefined && world.clock.monotonic() < deadline) {
    await sleep(world, pollMs);
    owner = await journal.refresh('owner');
  }
}

export async function isHandoverRequested(journal: Journal, ownerId: Uuid): Promise<boolean> {
  try {
    return (await journal.refresh('stopRequest')) === ownerId;
  } catch {
    // The heartbeat reports an unavailable journal, and a cutover fences a mirror that has missed its request.
    return false;
  }
}
