export const clientNames = ['@tidelog/client', 'kafkajs', '@platformatic/kafka'] as const;

export type ClientName = (typeof clientNames)[number];

/** The job of the child processes that measure a client. */
export interface ClientJob {
  readonly client: ClientName;
  readonly port: number;
  readonly topic: string;
  readonly records: number;
}
