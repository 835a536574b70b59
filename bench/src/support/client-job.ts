export const clientNames = [
  '@tidelog/client',
  'kafkajs',
  '@platformatic/kafka',
  '@confluentinc/kafka-javascript',
] as const;

export type ClientName = (typeof clientNames)[number];

/** The job of the child processes that measure a client. */
interface ClientJob {
  readonly client: ClientName;
  readonly port: number;
  readonly topic: string;
}

export interface ProduceJob extends ClientJob {
  /** The number of `send` calls that are awaited concurrently. */
  readonly inFlight: number;
  readonly durationMs: number;
}

export interface ConsumeJob extends ClientJob {
  readonly records: number;
}
