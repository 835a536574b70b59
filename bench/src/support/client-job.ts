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

export interface ByKeyJob extends ClientJob {
  /** The client's method that calls the handler. */
  readonly method: 'run' | 'eachMessage' | 'eachBatch';
  readonly partitions: number;
  readonly concurrency: number;
  /** How long each call of the handler waits. */
  readonly handlerMs: number;
  /** The keys are numbers, and those below this one always fail. */
  readonly stuckKeys: number;
  readonly durationMs: number;
}
