/** `new Kafka({ brokers })`, as in kafkajs: its methods are on the prototype, where instrumentation replaces them. */
import { createAdmin, type Admin, type AdminConfig } from './admin/admin.ts';
import type { ConsumerConfig } from './consumer/consumer-config.ts';
import { Consumer } from './consumer/consumer.ts';
import { createLogger, type Logger } from './logger.ts';
import { Producer, type ProducerConfig } from './producer/producer.ts';
import type { KafkaConfig } from './settings.ts';

export class Kafka {
  readonly #config: KafkaConfig;
  readonly #logger: Logger;

  constructor(config: KafkaConfig) {
    this.#config = config;
    this.#logger = createLogger(config);
  }

  producer(config: ProducerConfig = {}): Producer {
    const { retry, metadataMaxAge } = config;
    return new Producer(config, { config: this.#config, retry, metadataMaxAge, logger: this.#logger });
  }

  consumer(config: ConsumerConfig): Consumer {
    const { retry, metadataMaxAge } = config;
    return new Consumer(config, { config: this.#config, retry, metadataMaxAge, logger: this.#logger });
  }

  admin({ retry }: AdminConfig = {}): Admin {
    return createAdmin({ config: this.#config, retry, metadataMaxAge: undefined, logger: this.#logger });
  }

  logger(): Logger {
    return this.#logger;
  }
}
