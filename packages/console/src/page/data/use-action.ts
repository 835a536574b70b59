/** Runs a request that changes the cluster, and reloads all displayed data when it succeeds. */
import { useMutation, useQueryClient } from '@tanstack/preact-query';
import type { Problem } from '../../api/problem.ts';
import { problemOf } from './api-client.ts';

export interface Action<Input, Outcome> {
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
  const { mutate, isPending, data, error, reset } = useMutation<Outcome, unknown, Input>({
    mutationFn: act,
    onSuccess: (outcome) => {
      void queries.invalidateQueries();
      onDone?.(outcome);
    },
  });
  const problem = error === null ? undefined : problemOf(error);
  return { run: (input) => mutate(input), isRunning: isPending, outcome: data, problem, reset };
}
