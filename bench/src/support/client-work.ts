/** Job and result types shared by the child processes that measure clients. */

export type ClientName = 'tidelog' | 'kafkajs' | 'platformatic';

export interface ClientWork<Client = ClientName> {
  readonly client: Client;
  readonly port: number;
  readonly topic: string;
  readonly records: number;
  readonly valueBytes: number;
}

export interface ClientSpeed {
  readonly perSecond: number;
  readonly cpuMicrosPerRecord: number;
}

/** Starts a measurement. Call the returned function with the number of records processed to get the result. */
export function measureSpeed(): (records: number) => ClientSpeed {
  const cpu = process.cpuUsage();
  const startedAt = performance.now();
  return (records) => {
    const seconds = (performance.now() - startedAt) / 1000;
    const { user, system } = process.cpuUsage(cpu);
    return { perSecond: records / seconds, cpuMicrosPerRecord: (user + system) / records };
  };
}
