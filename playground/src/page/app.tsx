/** Starts a new cluster for each lesson and each reset. The URL's fragment selects the lesson. */
import { ThemeButton } from '@tidelog/console/components';
import { errorMessage } from '@tidelog/base';
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { Playground, startupStages, type StartupStage } from '../cluster/playground.ts';
import { lessons } from '../lessons/index.ts';
import { useListener } from './hooks.ts';
import { Player } from './player.ts';
import { Workbench, type WorkbenchProps } from './workbench.tsx';

/** The URL of the documentation site, if the playground is part of it. The build defines it. */
declare const siteUrl: string | null;

const sandbox = { partitions: 3, consumers: 2, isContinuous: true };

export function App(): JSX.Element {
  const [run, setRun] = useState({ id: 0, startsPaused: false });
  const [speed, setSpeed] = useState(1);
  const restart = ({ startsPaused }: { startsPaused: boolean }): void => setRun({ id: run.id + 1, startsPaused });
  useListener(window, 'hashchange', () => restart({ startsPaused: false }));
  const lesson = lessons.find(({ id }) => location.hash === `#${id}`);
  useEffect(() => {
    document.title = lesson === undefined ? 'Tidelog playground' : `${lesson.title} | Tidelog playground`;
  }, [lesson]);
  return (
    <>
      <header class="masthead">
        <a class="brand" href="#">
          <img src="icon.svg" alt="" width={20} height={20} />
          Tidelog <span class="quiet">Playground</span>
        </a>
        {siteUrl !== null && <a href={`${siteUrl}start/concepts.html`}>Docs</a>}
        <ThemeButton />
      </header>
      <Run
        key={run.id}
        lesson={lesson}
        startsPaused={run.startsPaused}
        speed={speed}
        onSpeed={setSpeed}
        onReset={restart}
      />
    </>
  );
}

function Run({ startsPaused, ...props }: Omit<WorkbenchProps, 'player'> & { startsPaused: boolean }): JSX.Element {
  const [stage, setStage] = useState<StartupStage>(startupStages[0]);
  const [player, setPlayer] = useState<Player>();
  const [failure, setFailure] = useState<string>();
  // The nodes run in this page, so a defect in one of them surfaces as an unhandled rejection.
  useListener(window, 'unhandledrejection', (event) =>
    setFailure(errorMessage((event as PromiseRejectionEvent).reason)),
  );
  useEffect(() => {
    void Playground.start(props.lesson?.setup ?? sandbox, setStage).then((started) => setPlayer(new Player(started)));
  }, []);
  useLayoutEffect(() => {
    if (player === undefined || failure !== undefined) return undefined;
    if (props.lesson === undefined && !startsPaused) player.play();
    return () => player.pause();
  }, [player, failure]);

  if (failure !== undefined) {
    return (
      <main class="splash">
        <h1>The playground stopped</h1>
        <p role="alert">
          You have found a defect. Please report it with this message: <code>{failure}</code>
        </p>
        <button type="button" class="primary" onClick={() => props.onReset({ startsPaused: false })}>
          Start again
        </button>
      </main>
    );
  }
  if (player === undefined) {
    return (
      <main class="splash">
        <h1>{props.lesson?.title ?? 'Tidelog playground'}</h1>
        <p role="status">{stage}…</p>
        <progress aria-label="Startup" value={startupStages.indexOf(stage) + 1} max={startupStages.length + 1} />
      </main>
    );
  }
  return <Workbench player={player} {...props} />;
}
