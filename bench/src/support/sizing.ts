/** The parts of the sizing formula that the `steps` benchmark shares with the performance guide. */

/** The workload of the guide's worked example: keyed 1 KiB records on three brokers, and one consumer. */
export const sizingExample = { producers: 4, lingerMs: 50, rate: 4000, partitions: 12 };

export const durabilities = ['no fsync', 'with fsync'] as const;
export type Durability = (typeof durabilities)[number];

export function stepsMeasurement(records: number, durability: Durability): string {
  return `Steps of ${records} ${records === 1 ? 'record' : 'records'}, ${durability}: broker CPU`;
}

export function exampleMeasurement(durability: Durability): string {
  return `Sizing example, ${durability}: broker CPU`;
}
