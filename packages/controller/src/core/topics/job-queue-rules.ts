/** Keeps configuration changes from losing the jobs of a queue (docs/design/queues.md). */
import { overrideOf, type ConfigTexts } from '@tidelog/config';
import { ErrorCode } from '@tidelog/protocol';
import { rejection, type MaybeRejection } from '../rejection.ts';
import type { TopicConfigChange } from './tiering-rules.ts';

const isQueue = (texts: ConfigTexts | undefined): boolean => overrideOf('topic', texts, 'job.queue.enable') === true;

export function checkQueueConfig({ topic, current, next }: TopicConfigChange): MaybeRejection {
  if (current !== undefined && isQueue(current) !== isQueue(next))
    return rejection(ErrorCode.INVALID_CONFIG, `Cannot change job.queue.enable of ${topic}. Create another topic.`);
  if (!isQueue(next) || overrideOf('topic', next, 'cleanup.policy')?.join() === 'compact') return undefined;
  return rejection(
    ErrorCode.INVALID_CONFIG,
    `Job queue ${topic} requires cleanup.policy=compact, or it would lose jobs.`,
  );
}

export function checkQueuePartitions(texts: ConfigTexts | undefined, count: number): MaybeRejection {
  if (count === 1 || !isQueue(texts)) return undefined;
  return rejection(ErrorCode.INVALID_PARTITIONS, `A job queue has 1 partition, not ${count}. Use several queues.`);
}
