/** Recognizes the commit metadata in which a Tidelog consumer lists the records that have finished out of order. */

export const finishedRangesPrefix = 'finished:';

const header = new RegExp(String.raw`^${finishedRangesPrefix}\d+:[\w-]{22}:`);

/** True for the finished ranges of any version and commit, as opposed to the metadata of an application. */
export function isFinishedRanges(metadata: string | undefined): metadata is string {
  return metadata !== undefined && header.test(metadata);
}
