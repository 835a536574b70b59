/** Prints the balancer's requests, moves and waits. */
import { partitionName } from '@tidelog/client';
import { bytesText, counted } from '@tidelog/base';
import { waitText, type BalancerPlan, type BalancerStatus } from '@tidelog/operations';
import { printLines } from '../support/escaped-console.ts';
import { printTable } from '../support/output.ts';

/** Returns a phrase for each request that the balancer has yet to fulfill, such as `drain broker 3`. */
export function requestsOf(status: BalancerStatus): string[] {
  const { drainingBrokers, replicationFactors, isRebalanceRequested, minInsyncReplicas } = status;
  const byFactor = Map.groupBy(replicationFactors, ({ replicationFactor }) => replicationFactor);
  return [
    ...drainingBrokers.map((id) => `drain broker ${id}`),
    ...Array.from(byFactor, ([factor, topics]) => {
      const subject = topics.length === 1 ? topics[0]?.topic : counted(topics.length, 'topic');
      return `change the replication factor of ${subject} to ${factor}`;
    }),
    ...(isRebalanceRequested ? ['rebalance the brokers'] : []),
    ...(minInsyncReplicas > 0 ? [`raise min.insync.replicas to ${minInsyncReplicas}`] : []),
  ];
}

export function printWaits(waits: BalancerPlan['waits']): void {
  if (waits.length > 0) printLines(['', 'Waiting:', ...waits.map((wait) => `  ${waitText(wait)}`)]);
}

export function printPlan({ moves, brokers, waits, partitions, newReplicas, bytes }: BalancerPlan): void {
  if (partitions === 0) {
    console.log(waits.length === 0 ? 'Nothing to reassign.' : 'No reassignment can start yet.');
    return printWaits(waits);
  }
  printTable(moves, [
    { title: 'PARTITION', value: partitionName },
    { title: 'REPLICAS', value: ({ from }) => from.join(',') },
    { title: 'NEW REPLICAS', value: ({ to }) => to.join(',') },
    { title: 'TO COPY', value: (move) => bytesText(move.bytes), right: true },
    { title: 'CAUSE', value: ({ cause, isStarted }) => (isStarted ? `${cause} (in progress)` : cause) },
  ]);
  if (partitions > moves.length) console.log(`and ${counted(partitions - moves.length, 'more partition')}`);
  console.log('');
  printTable(brokers, [
    { title: 'BROKER', value: ({ nodeId }) => nodeId, right: true },
    { title: 'RACK', value: ({ rack }) => rack ?? '-' },
    { title: 'REPLICAS', value: ({ before, after }) => `${before.replicas} -> ${after.replicas}` },
    { title: 'PREFERRED LEADERS', value: ({ before, after }) => `${before.leaders} -> ${after.leaders}` },
    { title: 'SIZE', value: ({ before, after }) => `${bytesText(before.bytes)} -> ${bytesText(after.bytes)}` },
  ]);
  printWaits(waits);
  const copied = `${counted(newReplicas, 'replica')} (${bytesText(bytes)})`;
  printLines(['', `Would reassign ${counted(partitions, 'partition')} and copy ${copied}.`]);
}
