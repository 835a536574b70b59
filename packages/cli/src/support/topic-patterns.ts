/** Selects topics by regular expression, as kafka-topics and kafka-get-offsets do. */
import type { TopicPartition } from '@tidelog/base';

/** A valid topic name is never a pattern, so `orders.eu` does not also select `orders-eu`. */
export const isTopicPattern = (text: string): boolean => !/^[\w.-]*$/.test(text);

/** Returns a filter for a name or a pattern. As in Kafka, a pattern matches the whole name, and a comma means "or". */
export function topicMatcher(text: string): (topic: string) => boolean {
  if (!isTopicPattern(text)) return (topic) => topic === text;
  try {
    const pattern = new RegExp(`^(?:${text.replaceAll(/,(?![^{]*\})/g, '|')})$`);
    return (topic) => pattern.test(topic);
  } catch (error) {
    throw new Error(`invalid topic "${text}": expected a name or a regular expression`, { cause: error });
  }
}

/** Returns the names that match a pattern. Throws if none does. */
export function matchingTopics(pattern: string, names: readonly string[]): string[] {
  const found = names.filter(topicMatcher(pattern));
  if (found.length === 0) throw new Error(`no topic matches "${pattern}"; run "tidelog topics list" to see all topics`);
  return found;
}

/** Parses `--topic-partitions`, such as `a:1,b.*:0-3,c,:5-`. A range includes its start and excludes its end. */
export function partitionMatcher(text: string): (partition: TopicPartition) => boolean {
  const rules = text.split(',').map((rule) => {
    const match = /^([^:]*)(?::(?:(\d+)|(\d*)-(\d*))?)?$/.exec(rule);
    if (match === null || rule === '') {
      throw new Error(
        `invalid --topic-partitions "${rule}": expected <topic>, <topic>:<partition> or <topic>:<from>-<to>`,
      );
    }
    const [, topic, only, from, to] = match;
    const [start, end] =
      only === undefined ? [Number(from || 0), Number(to || Infinity)] : [Number(only), Number(only) + 1];
    return { matches: topicMatcher(topic || '.*'), start, end };
  });
  return ({ topic, partition }) =>
    rules.some(({ matches, start, end }) => matches(topic) && partition >= start && partition < end);
}
