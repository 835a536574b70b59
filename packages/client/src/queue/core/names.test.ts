import { expect, test } from 'vitest';
import { queueNames, queueTopics } from './names.ts';

test('topics do not form a queue if its name would be invalid', () => {
  const topics = ['jobs', 'jobs.delayed', 'dlq.jobs', 'x'.repeat(241)].map(queueTopics);
  expect(queueNames(topics.flatMap(({ jobs, delayed, dead }) => [jobs, delayed, dead]))).toEqual(['jobs']);
});
