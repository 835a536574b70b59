/** Constants shared by the consumer group benchmarks. */
export const part = 'groups';
export const topic = { name: 'grouped', partitions: 300 };
export const memberCount = 100;
