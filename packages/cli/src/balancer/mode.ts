/** Pauses and resumes the balancer, by changing the cluster-wide default of `balancer.mode`. */
import type { Kafka } from '@tidelog/client';
import { describeBalancer } from '@tidelog/operations';
import type { CommonFlags } from '../support/common-options.ts';
import { printDone } from '../support/output.ts';

export interface ResumeFlags extends CommonFlags {
  readonly mode?: 'auto' | 'requested';
}

export async function pause(kafka: Kafka, flags: CommonFlags): Promise<void> {
  const { mode } = await describeBalancer(kafka.cluster);
  await setMode(kafka, 'paused');
  if (mode === 'paused') return printDone('The balancer is already paused.', flags);
  // The pause can replace a dynamic setting, so the command names the mode to return to.
  printDone(`The balancer is paused. To continue, run "tidelog balancer resume --mode ${mode}".`, flags);
}

export async function resume(kafka: Kafka, flags: ResumeFlags): Promise<void> {
  const before = await describeBalancer(kafka.cluster);
  if (before.mode === 'paused' || flags.mode !== undefined) await setMode(kafka, flags.mode ?? null);
  const { mode } = await describeBalancer(kafka.cluster);
  if (mode === 'paused') {
    throw new Error("the controller's own configuration has balancer.mode=paused: change it, or specify --mode");
  }
  printDone(`The balancer is running with balancer.mode=${mode}.`, flags);
}

/** Null deletes the dynamic setting, so that the static one applies. */
async function setMode({ admin }: Kafka, mode: string | null): Promise<void> {
  await admin.incrementalAlterConfigs([{ resource: { broker: null }, configs: { 'balancer.mode': mode } }]);
}
