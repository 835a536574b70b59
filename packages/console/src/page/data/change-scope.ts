import { createContext } from 'preact';

/** The topic or queue that a page shows. Every change below `path` is rejected if it was recreated since. */
export const ChangeScope = createContext<{ readonly path: string; readonly topicId: string | undefined } | undefined>(
  undefined,
);
