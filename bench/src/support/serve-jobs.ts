/** Runs in a child process started by `ChildProgram`: handles each job message with `run` and sends back the result. */
export function serveJobs(run: (job: never) => Promise<unknown>): void {
  process.on('message', (job) => {
    run(job as never).then(
      (result) => process.send?.(result),
      (error: unknown) => {
        console.error(error);
        process.exit(1);
      },
    );
  });
  process.on('disconnect', () => process.exit(0));
}
