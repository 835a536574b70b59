/** The memory and connection budgets shared by all listeners of a process. */
import { Deadlines, type World } from '@tidelog/core';
import { ByteBudget } from './byte-budget.ts';
import { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
import { PartialFrames } from './partial-frames.ts';
import { PendingLogins } from './sasl/pending-logins.ts';

export class NetworkBudgets {
  readonly requestBytes: ByteBudget;
  readonly responseBytes: ByteBudget;
  readonly partialFrames: PartialFrames;
  /** Incomplete frames of unauthenticated connections. */
  readonly strangersFrames: PartialFrames;
  readonly logins: PendingLogins;

  constructor(world: World, limits: Partial<NetworkLimits> = {}) {
    const all = { ...defaultNetworkLimits, ...limits };
    this.requestBytes = new ByteBudget(all.queuedMaxRequestBytes);
    this.responseBytes = new ByteBudget(all.unreadResponsesMaxBytes);
    const deadlines = new Deadlines(world);
    this.partialFrames = new PartialFrames(all, world.clock, deadlines);
    const ofStrangers = { ...all, partialFramesMaxBytes: all.strangersFramesMaxBytes };
    this.strangersFrames = new PartialFrames(ofStrangers, world.clock, deadlines);
    this.logins = new PendingLogins(all, deadlines);
  }
}
