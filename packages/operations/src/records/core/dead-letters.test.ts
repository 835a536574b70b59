import { expect, test } from 'vitest';
import { countErrors, deadLetterOf, isDeadLetterHeader, suggestReplayTopic } from './dead-letters.ts';

const letterOf = (headers: Record<string, string>) => deadLetterOf((name) => headers[name]);

test("the headers of a consumer's and a share group's dead letters are recognized", () => {
  const letter = { error: 'no price', replayTopic: 'orders.billing.replay' };
  expect(
    letterOf({ 'dead-letter-error': 'no price', 'dead-letter-topic': 'orders', 'dead-letter-group': 'billing' }),
  ).toEqual(letter);
  expect(
    letterOf({ '__dlq.errors.message': 'no price', '__dlq.errors.topic': 'orders', '__dlq.errors.group': 'billing' }),
  ).toEqual(letter);
  expect(letterOf({ error: 'x' })).toBeUndefined();
  expect(['dead-letter-offset', '__dlq.errors.offset', 'event-id'].map(isDeadLetterHeader)).toEqual([
    true,
    true,
    false,
  ]);
});

test.each([
  ['orders.billing.failed', ['x'], 'orders.billing.replay'],
  ['dlq', ['orders.audit.replay'], 'orders.audit.replay'],
  ['dlq', ['orders.audit.replay', 'orders.billing.replay'], undefined],
  ['dlq', ['orders.missing.replay'], undefined],
])('for topic %s with the letters of %j, the suggestion is %s', (source, replayTopics, expected) => {
  const letters = replayTopics.map((replayTopic) => ({ error: '', replayTopic }));
  expect(suggestReplayTopic(source, letters, ['dlq', 'orders', 'orders.billing.replay', 'orders.audit.replay'])).toBe(
    expected,
  );
});

test.each([
  ['Spring Kafka', 'kafka_dlt-exception-message', 'kafka_dlt-original-offset'],
  ['Kafka Connect', '__connect.errors.exception.message', '__connect.errors.offset'],
])('the dead letters of %s are recognized', (_, errorHeader, offsetHeader) => {
  expect(letterOf({ [errorHeader]: 'no price' })?.error).toBe('no price');
  expect(isDeadLetterHeader(offsetHeader)).toBe(true);
});

test('errors that differ only after their first line are counted separately', () => {
  const errors = ['[\n  "no price"\n]', '[\n  "no item"\n]', '[\n  "no item"\n]'];
  expect(countErrors(errors.map((error) => ({ error })))).toEqual([
    { error: '[ "no item" ]', count: 2 },
    { error: '[ "no price" ]', count: 1 },
  ]);
});
