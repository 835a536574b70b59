/** Keeps skipped offsets away from brokers that would take them for a loss (docs/design/offset-gaps.md). */
import { overrideOf, type ConfigTexts } from '@tidelog/config';
import { isInternalTopic } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode, offsetGapsFeature } from '@tidelog/protocol';
import { rejection, type MaybeRejection } from '../rejection.ts';
import type { TopicConfigChange } from './tiering-rules.ts';

const gapsKey = 'message.offset.gaps.enable';

const allowsGaps = (texts: ConfigTexts): boolean => overrideOf('topic', texts, gapsKey) === true;

export function checkOffsetGapsConfig(image: MetadataImage, { topic, next }: TopicConfigChange): MaybeRejection {
  if (!allowsGaps(next)) return undefined;
  if (isInternalTopic(topic) || overrideOf('topic', next, 'job.queue.enable') === true)
    return rejection(ErrorCode.INVALID_CONFIG, `Cannot set ${gapsKey} on ${topic}, an internal topic or a job queue.`);
  if ((image.features.get(offsetGapsFeature) ?? 0) > 0) return undefined;
  return rejection(
    ErrorCode.INVALID_CONFIG,
    `${gapsKey} requires ${offsetGapsFeature} level 1. ` +
      `Run "tidelog cluster features upgrade --feature ${offsetGapsFeature}=1".`,
  );
}

/** The controller cannot know which logs still have gaps, so no downgrade is safe. */
export function checkOffsetGapsDowngrade(image: MetadataImage, { isUnsafe }: { isUnsafe: boolean }): MaybeRejection {
  for (const { name } of image.topics) {
    if (allowsGaps(image.configs.topic(name)))
      return rejection(ErrorCode.INVALID_UPDATE_VERSION, `Topic ${name} has ${gapsKey}=true. Finish its mirror first.`);
  }
  if (isUnsafe) return undefined;
  return rejection(
    ErrorCode.INVALID_UPDATE_VERSION,
    'Logs may still have skipped offsets. If no mirrored topic remains, request an unsafe downgrade.',
  );
}
