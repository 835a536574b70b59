/** Runs a request on behalf of a form, and then reloads all displayed data. */
import { useMutation, useQueryClient } from '@tanstack/preact-query';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import { useNotice, usePinnedModal } from '../components/modal-button.tsx';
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

/**
 * A dialog stays open while its action runs. If another kind of form is closed meanwhile, `onDone` is not called, and
 * an error appears as a notice.
 */
export function useAction<Input, Outcome>(
  act: (input: Input) => Promise<Outcome>,
  onDone?: (outcome: Outcome, input: Input) => void,
): Action<Input, Outcome> {
  const queries = useQueryClient();
  const notify = useNotice();
  // `isPending` changes only with a later render, and a form can be submitted without its disabled button.
  const isInFlight = useRef(false);
  const isOpen = useRef(true);
  useLayoutEffect(() => () => void (isOpen.current = false), []);
  const { mutate, isPending, data, error, reset } = useMutation<Outcome, unknown, Input>({
    mutationFn: (input) => act(input),
    // By default, an offline browser would send the request when the network returns.
    networkMode: 'always',
    onSettled: () => {
      isInFlight.current = false;
      void queries.invalidateQueries();
    },
    onSuccess: (outcome, input) => {
      if (isOpen.current) onDone?.(outcome, input);
    },
    onError: (failure) => {
      if (!isOpen.current) notify({ kind: 'failed', text: problemOf(failure).detail });
    },
  });
  usePinnedModal({ isPinned: isPending });
  const problem = error === null ? undefined : problemOf(error);
  const run = (input: Input): void => {
    if (isInFlight.current) return;
    isInFlight.current = true;
    mutate(input);
  };
  return { run, isRunning: isPending, outcome: data, problem, reset };
}
