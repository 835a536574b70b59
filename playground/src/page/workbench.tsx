/** The layout of a running playground: the guide and the timeline beside the picture of the cluster. */
import type { JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { Lesson } from '../lessons/lesson.ts';
import { Commands } from './commands.tsx';
import { ActiveControls } from './controls.tsx';
import { LessonGuide, LessonList, useLessonProgress } from './guide.tsx';
import { useRenderOn } from './hooks.ts';
import { Picture } from './picture/picture.tsx';
import type { Player } from './player.ts';
import { Summary } from './summary.tsx';
import { TimeControls, type TimeControlsProps } from './time-controls.tsx';
import { Timeline } from './timeline.tsx';

export interface WorkbenchProps extends Pick<TimeControlsProps, 'speed' | 'onSpeed' | 'onReset'> {
  readonly player: Player;
  readonly lesson: Lesson | undefined;
}

export function Workbench({ player, lesson, ...time }: WorkbenchProps): JSX.Element {
  useRenderOn(player, 'change');
  useLayoutEffect(() => player.setSpeed(time.speed), [player, time.speed]);
  const progress = useLessonProgress(player, lesson);
  // A lesson's text is true only if nothing else happens, so the visitor takes over when it ends.
  const isGuided = progress.nextStep !== undefined;
  const { view, timeline } = player.playground;
  return (
    <main class={isGuided ? 'workbench guided' : 'workbench'}>
      <div class="sidebar">
        {lesson === undefined ? <LessonList /> : <LessonGuide lesson={lesson} progress={progress} />}
        <Timeline entries={timeline} />
      </div>
      <div class="cluster">
        <div class="overview">
          <Summary view={view} />
          <TimeControls player={player} isHeld={isGuided && !progress.isRunning} {...time} />
        </div>
        <ActiveControls.Provider value={isGuided ? undefined : player}>
          <Picture player={player} view={view} />
        </ActiveControls.Provider>
        {lesson !== undefined && !isGuided && <Commands lines={lesson.commands} />}
      </div>
    </main>
  );
}
