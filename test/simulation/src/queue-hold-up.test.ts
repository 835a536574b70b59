/** Tests workers that wait for the slot of a suspect. */
import { expect, test } from 'vitest';
import { start, type QueueCluster } from './queue-programs.ts';

const hang = (onStarted?: (value: undefined) => void): Promise<never> => new Promise(() => onStarted?.(undefined));

/** Adds a job to a queue, and kills its worker three times. */
async function addSuspect(run: QueueCluster['run'], name: string) {
  await run((kafka) => kafka.queue(name).add('suspect'));
  for (let crash = 0; crash < 3; crash++)
    await run((kafka) => new Promise((resolve) => kafka.queue(name).work(() => hang(resolve), { lockMs: 1000 })));
}

test.for([1, 2])('a job that crashes after 15 s is dead if its queue has %i workers in the process', async (count) => {
  const { run } = await start(1);
  await addSuspect(run, 'videos');
  for (let crash = 0; crash < 2; crash++) {
    await run(async (kafka, application) => {
      await application.sleep(2000);
      await new Promise((resolve) => {
        for (let index = 0; index < count; index++) kafka.queue('videos').work(() => hang(resolve));
      });
      await application.sleep(15_000);
    });
    await run((_, application) => application.sleep(32_000));
  }
  expect(await run((kafka) => kafka.queue('videos').counts())).toMatchObject({ dead: 1 });
});

test('a worker whose queue has only a suspect starts it within 10 s while another suspect runs', async () => {
  const { run } = await start(1);
  for (const name of ['videos', 'mail']) await addSuspect(run, name);
  const waitedMs = await run(async (kafka, application) => {
    await application.sleep(2000);
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve)));
    const since = application.now;
    await new Promise((resolve) => kafka.queue('mail').work(resolve, { lockMs: 1000 }));
    return application.now - since;
  });
  expect(waitedMs).toBeLessThan(10_000);
});
