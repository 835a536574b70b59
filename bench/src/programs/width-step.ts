/** Runs one library step of the width benchmark, and responds with its cost. */
import { Kafka } from '@tidelog/client';
import type { Site } from '../width/feature.ts';
import { features } from '../width/features.ts';

export interface StepRequest {
  readonly feature: string;
  readonly index: number;
  readonly site: Site;
}

export interface Cost {
  readonly cpuMs: number;
  readonly peakBytes: number;
}

async function run({ feature, index, site }: StepRequest): Promise<Cost> {
  const step = features.find(({ name }) => name === feature)?.steps[index];
  if (step === undefined || !('run' in step)) throw new Error(`${feature} has no library step ${index}`);
  const before = process.cpuUsage();
  await step.run(new Kafka({ brokers: site.bootstrap }), site);
  const { user, system } = process.cpuUsage(before);
  return { cpuMs: (user + system) / 1000, peakBytes: process.resourceUsage().maxRSS * 1024 };
}

process.once('message', (request: StepRequest) => void run(request).then((cost) => process.send?.(cost)));
