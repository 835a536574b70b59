/** Runs a request that changes the cluster, and reloads all displayed data when it succeeds. */
import { useMutation, useQueryClient } from '@tanstack/preact-query';
import { useRef } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import { problemOf } from './api-client.ts';

export interface Action<Input, Outcome> {
  /** Does nothing while the previous run is in flight. */
  readonly run: (input: Input) => void;
  readonly isRunning: boolean;
  readonly outcome: Outcome | undefined;
  /** The error of the last run. Display it next to the control that started the action. */
  readonly problem: Problem | undefined;
  readonly reset: () => void;
}

export function useAction<Input, Outcome>(
  act: (input: Input) => Promise<Outcome>,
  onDone?: (outcome: Outcome) => void,
): Action<Input, Outcome> {
  const queries = useQueryClient();
  // `isPending` changes only with a later render, and a form can be submitted without its disabled button.
  const isInFlight = useRef(false);
  const { mutate, isPending, data, error, reset } = useMutation<Outcome, unknown, Input>({
    mutationFn: act,
    onSettled: () => void (isInFlight.current = false),
    onSuccess: (outcome) => {
      void queries.invalidateQueries();
      onDone?.(outcome);
    },
  });
  const problem = error === null ? undefined : problemOf(error);
  const run = (input: Input): void => {
    if (isInFlight.current) return;
    isInFlight.current = true;
    mutate(input);
  };
  return { run, isRunning: isPending, outcome: data, problem, reset };
}
