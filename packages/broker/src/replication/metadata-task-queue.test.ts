import { Scheduler } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { MetadataTaskQueue } from './metadata-task-queue.ts';

test('short work runs synchronously, and long work runs in order and before other waiting tasks', async () => {
  const time = new VirtualTime();
  const done: (number | string)[] = [];
  const queue = new MetadataTaskQueue(time);
  queue.add(() => done.push(0));
  queue.run();
  expect(done).toEqual([0]);
  void Scheduler.of(time)
    .yield()
    .then(() => done.push('other'));
  queue.addEach([1, 2, 3], (n) => {
    time.work(2);
    done.push(n);
  });
  queue.run();
  queue.add(() => done.push(4));
  queue.run();
  expect(done).toEqual([0, 1, 2]);
  await time.advance(10);
  expect(done).toEqual([0, 1, 2, 3, 4, 'other']);
});

test('a task that another task adds and runs starts after that task has ended', () => {
  const queue = new MetadataTaskQueue(new VirtualTime());
  const done: string[] = [];
  queue.add(() => {
    queue.add(() => done.push('inner'));
    queue.run();
    done.push('outer');
  });
  queue.run();
  expect(done).toEqual(['outer', 'inner']);
});

test('addEach continues with the next item after a task throws', async () => {
  const time = new VirtualTime();
  const queue = new MetadataTaskQueue(time);
  const done: number[] = [];
  queue.addEach([1, 2, 3], (n) => {
    done.push(n);
    if (n === 2) throw new Error('injected task failure');
  });
  queue.add(() => done.push(4));
  expect(() => queue.run()).toThrow('injected task failure');
  await time.advance(10);
  expect(done).toEqual([1, 2, 3, 4]);
});
