/** Converts Kafka producer properties (`--producer-props acks=all linger.ms=5`) to options of Tidelog's client. */
import type { ProducerOptions } from '@tidelog/client';

type Reader = (value: string) => Partial<ProducerOptions>;

const readers: Readonly<Record<string, Reader>> = {
  acks: (value) => ({ acks: value === 'all' || value === '-1' ? 'all' : value === '0' ? 0 : 1 }),
  'batch.size': (value) => ({ batchBytes: Number(value) }),
  'buffer.memory': (value) => ({ maxBufferedBytes: Number(value) }),
  'compression.type': (value) => ({ compression: value as ProducerOptions['compression'] }),
  'delivery.timeout.ms': (value) => ({ deliveryTimeoutMs: Number(value) }),
  'enable.idempotence': (value) => ({ idempotent: value === 'true' }),
  'linger.ms': (value) => ({ lingerMs: Number(value) }),
  'max.in.flight.requests.per.connection': (value) => ({ maxInFlight: Number(value) }),
  'max.request.size': (value) => ({ maxRequestBytes: Number(value) }),
};

/**
 * Returns the producer options for the given properties. Throws for an unsupported property, because ignoring it would
 * make the measurement misleading.
 */
export function producerOptionsOf(
  pairs: readonly { readonly name: string; readonly value: string }[],
): ProducerOptions {
  const options: ProducerOptions = {};
  for (const { name, value } of pairs) {
    const reader = readers[name];
    if (reader === undefined) {
      throw new Error(
        `unsupported property ${name} in --producer-props. Supported: ${Object.keys(readers).join(', ')}`,
      );
    }
    Object.assign(options, reader(value));
  }
  return options;
}
