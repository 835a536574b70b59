/** Looks for certificates that were replaced, and tells in time of those that should be. */
import type { Logger, Metrics, Millis, Timer, World } from '@tidelog/core';
import type { ListenerCertificates } from './listener-certificates.ts';

const lookEveryMs: Millis = 10_000;
const dayMs: Millis = 86_400_000;
const warnBeforeDays = 30;

export interface CertificateWatchOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

export interface CertificateWatch {
  /** Not only when it is time again. */
  look(): void;
  stop(): void;
}

/** `all`: by listener name. */
export function watchCertificates(
  all: ReadonlyMap<string, ListenerCertificates>,
  { world, logger, metrics }: CertificateWatchOptions,
): CertificateWatch {
  if (all.size === 0) return { look: () => undefined, stop: () => undefined };
  const expiry = {
    name: 'tidelog_certificate_expiry_timestamp_seconds',
    help: "When the node's certificate expires, in seconds since 1970.",
    labels: ['listener'],
  };
  metrics.gaugeOf(expiry, () =>
    Array.from(all).flatMap(([listener, { certificate }]) =>
      certificate === undefined ? [] : [[{ listener }, certificate.validToDate.getTime() / 1000] as const],
    ),
  );
  const toldOn = new Map<string, number>();
  const check = (listener: string, certificates: ListenerCertificates): void => {
    const { certificate } = certificates;
    if (certificate === undefined) return;
    const now = world.clock.wall();
    const days = Math.floor((certificate.validToDate.getTime() - now) / dayMs);
    const today = Math.floor(now / dayMs);
    if (days >= warnBeforeDays || toldOn.get(listener) === today) return;
    toldOn.set(listener, today);
    const when = days < 0 ? 'has expired, and clients reject it' : `expires in ${days} days`;
    logger.warn({ listener }, `the certificate of ${listener} ${when}: replace its file, which is read while running`);
  };
  const refresh = async (listener: string, certificates: ListenerCertificates): Promise<void> => {
    try {
      if (await certificates.refresh())
        logger.info({ listener }, 'certificates were replaced: new connections use them');
    } catch (error) {
      logger.error({ listener, err: error }, 'certificates were replaced and cannot be used: the old ones stay');
    }
    check(listener, certificates);
  };
  let timer: Timer | undefined;
  let isStopped = false;
  const look = async (): Promise<void> => {
    for (const [listener, certificates] of all) await refresh(listener, certificates);
  };
  const goOn = async (): Promise<void> => {
    await look();
    if (!isStopped) timer = world.timers.after(lookEveryMs, () => void goOn());
  };
  void goOn();
  const stop = (): void => {
    isStopped = true;
    timer?.cancel();
  };
  return { look: () => void look(), stop };
}
