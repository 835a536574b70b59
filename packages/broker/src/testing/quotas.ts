import { noMetrics, type Clock } from '@tidelog/base';
import { ClientQuotas } from '@tidelog/security';

/** Returns ClientQuotas with the default windows. No quota applies until it receives metadata. */
export function quotasWith(clock: Clock): ClientQuotas {
  const windows = { windows: 11, windowMs: 1000 };
  return new ClientQuotas({ clock, metrics: noMetrics, windows, controllerWindows: windows });
}
