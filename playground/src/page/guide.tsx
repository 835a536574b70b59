/** The list of lessons, and the text and buttons of the current one. */
import { ArrowLeft, ArrowRight } from 'lucide-preact';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { lessons } from '../lessons/index.ts';
import type { Lesson, Step } from '../lessons/lesson.ts';
import type { Player } from './player.ts';

interface LessonProgress {
  readonly completedSteps: number;
  /** Undefined after the last step, and without a lesson. */
  readonly nextStep: Step | undefined;
  readonly isRunning: boolean;
  readonly runNextStep: () => Promise<void>;
}

export function useLessonProgress(player: Player, lesson: Lesson | undefined): LessonProgress {
  const [completedSteps, setCompletedSteps] = useState(0);
  const [isRunning, setRunning] = useState(false);
  const nextStep = lesson?.steps[completedSteps];
  const runNextStep = async (): Promise<void> => {
    if (nextStep === undefined || isRunning) return;
    setRunning(true);
    player.play();
    await nextStep.run(player.playground);
    if (nextStep !== lesson?.steps.at(-1)) player.pause();
    setRunning(false);
    setCompletedSteps(completedSteps + 1);
  };
  return { completedSteps, nextStep, isRunning, runNextStep };
}

export function LessonList(): JSX.Element {
  return (
    <div class="guide">
      <h1>A real cluster in this tab</h1>
      <p>
        These three brokers run Tidelog's production code, on a simulated clock, network and disk. Try to break them, or
        take a one-minute lesson.
      </p>
      <nav aria-label="Lessons">
        <ol class="lessons">
          {lessons.map(({ id, title }) => (
            <li key={id}>
              <a href={`#${id}`}>{title}</a>
            </li>
          ))}
        </ol>
      </nav>
    </div>
  );
}

export function LessonGuide({ lesson, progress }: { lesson: Lesson; progress: LessonProgress }): JSX.Element {
  const { completedSteps, nextStep, isRunning, runNextStep } = progress;
  const number = lessons.indexOf(lesson) + 1;
  const nextLesson = lessons[number];
  // One button leads through all lessons and keeps the focus, so the Enter key is enough.
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => button.current?.focus({ preventScroll: true }), []);
  const proceed = (): void => {
    if (nextStep === undefined) location.hash = nextLesson?.id ?? '';
    else void runNextStep();
  };
  return (
    <section class="guide lesson" aria-label="Lesson">
      <div class="breadcrumb">
        <a href="#">
          <ArrowLeft size={13} /> All lessons
        </a>
        Lesson {number} of {lessons.length}
      </div>
      <h1>{lesson.title}</h1>
      <progress aria-label="Completed steps" value={completedSteps} max={lesson.steps.length} />
      <p class={isRunning ? 'narration quiet' : 'narration'} aria-live="polite">
        <Prose text={lesson.steps[completedSteps - 1]?.outcome ?? lesson.introduction} />
      </p>
      <button ref={button} type="button" class="primary labeled proceed" aria-disabled={isRunning} onClick={proceed}>
        {nextStep?.action ?? (nextLesson === undefined ? 'Explore on your own' : 'Next lesson')}
        {isRunning ? '…' : <ArrowRight size={15} />}
      </button>
      {nextStep === undefined && (
        <small>The controls are now yours. Commands for your own cluster are below the picture.</small>
      )}
    </section>
  );
}

function Prose({ text }: { text: string }): JSX.Element {
  const parts = text.split(/(\*\*.+?\*\*|`.+?`)/).map((part) => {
    if (part.startsWith('**')) return <strong>{part.slice(2, -2)}</strong>;
    return part.startsWith('`') ? <code>{part.slice(1, -1)}</code> : part;
  });
  return <>{parts}</>;
}
