/** Periodically reloads changed certificates and warns about certificates that are about to expire. */
import { PeriodicTask, type Logger, type Metrics, type Millis, type World } from '@tidelog/base';
import type { ListenerCertificates } from './listener-certificates.ts';

const checkIntervalMs: Millis = 10_000;
const dayMs: Millis = 86_400_000;
const maxNoticeMs: Millis = 30 * dayMs;
/** Tools such as cert-manager renew a certificate when a third of its lifetime is left. */
const noticeFraction = 1 / 4;

type ByListener = ReadonlyMap<string, ListenerCertificates>;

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

export interface ExpiringCertificate {
  readonly listener: string;
  readonly subject: string;
  readonly expiresInMs: Millis;
}

/** Returns the certificates in use that have expired or should have been renewed by now. */
export function expiringCertificates(all: ByListener, now: Millis): ExpiringCertificate[] {
  return Array.from(all).flatMap(([listener, { inUse }]) =>
    // The subject is undefined if a certificate has only alternative names.
    inUse.flatMap(({ subjectAltName = '', subject, validFromDate, validToDate }) => {
      const expiresInMs = validToDate.getTime() - now;
      const noticeMs = Math.min(maxNoticeMs, noticeFraction * (validToDate.getTime() - validFromDate.getTime()));
      return expiresInMs < noticeMs
        ? { listener, subject: (subject || subjectAltName).replaceAll('\n', ','), expiresInMs }
        : [];
    }),
  );
}

/** Starts watching the certificates in `all`, which is keyed by listener name. */
export function watchCertificates(
  all: ByListener,
  { world, logger, metrics }: CertificateWatchOptions,
): CertificateWatch {
  if (all.size === 0) return { refresh: () => undefined, stop: () => undefined };
  const expiry = {
    name: 'tidelog_certificate_expiry_timestamp_seconds',
    help: "Earliest expiry time of the listener's certificate and CAs, in seconds since the Unix epoch.",
    labels: ['listener'],
  };
  metrics.gaugeOf(expiry, () =>
    Array.from(all).flatMap(([listener, { inUse }]) =>
      inUse.length === 0 ? [] : [[{ listener }, Math.min(...inUse.map((one) => +one.validToDate)) / 1000] as const],
    ),
  );
  let warned = { day: 0, messages: new Set<string>() };
  const check = (now: Millis): void => {
    const day = Math.floor(now / dayMs);
    if (day !== warned.day) warned = { day, messages: new Set() };
    for (const { listener, subject, expiresInMs } of expiringCertificates(all, now)) {
      const at = new Date(Math.round(now + expiresInMs)).toISOString();
      const when = expiresInMs < 0 ? 'has expired and clients will reject it' : `expires at ${at}`;
      const message = `the certificate "${subject}" of listener ${listener} ${when}. Replace its file`;
      if (!warned.messages.has(message)) logger.warn({ listener }, `${message}; it is reloaded without a restart`);
      warned.messages.add(message);
    }
  };
  const reload = async (listener: string, certificates: ListenerCertificates): Promise<void> => {
    try {
      if (await certificates.refresh())
        logger.info({ listener }, 'reloaded TLS certificates; new connections will use them');
    } catch (error) {
      logger.error({ listener, err: error }, 'failed to reload TLS certificates; keeping the previous ones');
    }
  };
  const refresh = async (): Promise<void> => {
    for (const [listener, certificates] of all) await reload(listener, certificates);
    check(world.clock.wall());
  };
  const task = new PeriodicTask(world, { intervalMs: checkIntervalMs, run: refresh });
  task.start(0);
  return { refresh: () => void refresh(), stop: () => task.stop() };
}
