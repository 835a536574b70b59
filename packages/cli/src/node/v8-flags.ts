import { setFlagsFromString } from 'node:v8';
import { saveCodeCache } from '@tidelog/base/script-loader';

/**
 * Changes a V8 flag of the running process. The code cache is saved first, because V8 accepts a cache only under the
 * flags that it was created with, and the next process starts with the default flags.
 */
export function setV8Flag(flag: string): void {
  saveCodeCache();
  setFlagsFromString(flag);
}
