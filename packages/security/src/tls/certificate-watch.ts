/** Periodically reloads changed certificates and warns about certificates that are about to expire. */
import { PeriodicTask, type Logger, type Metrics, type Millis, type World } from '@tidelog/core';
import type { ListenerCertificates } from './listener-certificates.ts';

const checkIntervalMs: Millis = 10_000;
const dayMs: Millis = 86_400_000;
const warnBeforeDays = 30;

export interface CertificateWatchOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

export interface CertificateWatch {
  /** Checks for changed certificates now, without waiting for the next interval. */
  refresh(): void;
  stop(): void;
}

/** Starts watching the certificates in `all`, which is keyed by listener name. */
export function watchCertificates(
  all: ReadonlyMap<string, ListenerCertificates>,
  { world, logger, metrics }: CertificateWatchOptions,
): CertificateWatch {
  if (all.size === 0) return { refresh: () => undefined, stop: () => undefined };
  const expiry = {
    name: 'tidelog_certificate_expiry_timestamp_seconds',
    help: "Expiry time of the listener's certificate, in seconds since the Unix epoch.",
    labels: ['listener'],
  };
  metrics.gaugeOf(expiry, () =>
    Array.from(all).flatMap(([listener, { certificate }]) =>
      certificate === undefined ? [] : [[{ listener }, certificate.validToDate.getTime() / 1000] as const],
    ),
  );
  const lastWarnedDay = new Map<string, number>();
  const check = (listener: string, certificates: ListenerCertificates): void => {
    const { certificate } = certificates;
    if (certificate === undefined) return;
    const now = world.clock.wall();
    const days = Math.floor((certificate.validToDate.getTime() - now) / dayMs);
    const today = Math.floor(now / dayMs);
    if (days >= warnBeforeDays || lastWarnedDay.get(listener) === today) return;
    lastWarnedDay.set(listener, today);
    const when = days < 0 ? 'has expired and clients will reject it' : `expires in ${days} days`;
    logger.warn(
      { listener },
      `the certificate of listener ${listener} ${when}. Replace the key store file; it is reloaded without a restart`,
    );
  };
  const reload = async (listener: string, certificates: ListenerCertificates): Promise<void> => {
    try {
      if (await certificates.refresh())
        logger.info({ listener }, 'reloaded TLS certificates; new connections will use them');
    } catch (error) {
      logger.error({ listener, err: error }, 'failed to reload TLS certificates; keeping the previous ones');
    }
    check(listener, certificates);
  };
  const refresh = async (): Promise<void> => {
    for (const [listener, certificates] of all) await reload(listener, certificates);
  };
  const task = new PeriodicTask(world, { intervalMs: checkIntervalMs, run: refresh });
  task.start(0);
  return { refresh: () => void refresh(), stop: () => task.stop() };
}
