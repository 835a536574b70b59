import { silentLogger } from '@tidelog/base';
import { atEachStep, LogFixture } from '@tidelog/log/testing';
import { emptyMetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { DownloadCore } from './core/download-core.ts';
import { finishDownload, type Attempt, type LeaderDownloadsDeps } from './download-steps.ts';
import { RestoredLog } from './restored-log.ts';
import { entryOf } from './testing/log-facts.ts';

test("a download's marker is removed only once the log durably reaches the end of its backup", () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ config: { flushBeforeAck: false } });
    const { world } = fixture;
    const log = fixture.log();
    log.tier.markDownload('lostEnd');
    await fixture.put(log, ['downloaded']);
    await world.run(log.flush());
    const deps: Partial<LeaderDownloadsDeps> = {
      world,
      replicas: { image: emptyMetadataImage } as LeaderDownloadsDeps['replicas'],
    };
    const attempt: Partial<Attempt> = {
      restored: new RestoredLog(log, () => false, silentLogger),
      core: new DownloadCore(log, 2, { cause: 'lostEnd', phase: { kind: 'append' }, election: 'clean' }),
      entry: entryOf({ endOffset: 10 }),
      outcomes: [],
    };
    const isInterrupted = await world.interrupt(step, () =>
      finishDownload(deps as LeaderDownloadsDeps, attempt as Attempt),
    );
    const { tier, logEndOffset } = await fixture.crash();
    if (!tier.markers.lostEnd || !isInterrupted) expect([tier.markers.lostEnd, logEndOffset]).toEqual([false, 10]);
    return isInterrupted;
  }));
