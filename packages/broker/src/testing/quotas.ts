import { noMetrics, type Clock } from '@tidelog/core';
import { ClientQuotas } from '@tidelog/security';

/** As a broker has them that was told nothing about them; there are none until they follow some metadata. */
export function quotasWith(clock: Clock): ClientQuotas {
  const windows = { windows: 11, windowMs: 1000 };
  return new ClientQuotas({ clock, metrics: noMetrics, windows, controllerWindows: windows });
}
