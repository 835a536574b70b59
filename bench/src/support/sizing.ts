/** The parts of the sizing formula that the `steps` benchmark shares with the performance guide. */

/** The workload of the guide's worked example: keyed 1 KiB records on three brokers, and one consumer. */
export const sizingExample = { producers: 4, lingerMs: 50, rate: 4000, partitions: 12 };

export type Durability = 'default' | 'no fsync';

export function stepsMeasurement(records: number, durability: Durability): string {
  const suffix = durability === 'default' ? '' : ', Tidelog without fsync';
  return `Steps of ${records} ${records === 1 ? 'record' : 'records'}${suffix}: broker CPU`;
}

export const exampleMeasurement = 'Sizing example: broker CPU';
