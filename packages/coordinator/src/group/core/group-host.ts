/**
 * The state that the components of `GroupCore` share: configuration, groups, offsets, metadata and timers. Only
 * `GroupCore` creates a `GroupHost`.
 */
import type { Settings } from '@tidelog/config';
import type { StateLimit } from '@tidelog/base';
import type { ExpiryClock } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { SoftDeadlines } from '../../runtime/core/soft-deadlines.ts';
import type { Timeline } from '../../runtime/core/timeline.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import type { ConsumerGroup } from './consumer/consumer-group.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupTimings } from './group-settings.ts';
import type { GroupContext, OnDue } from './group-timers.ts';
import type { OffsetStore } from './offsets/offset-store.ts';
import type { ShareGroup } from './share/share-group.ts';

/** The types of groups that extend `ModernGroup`. */
export type ModernGroups = ConsumerGroup | ShareGroup;
export type Group = ClassicGroup | ModernGroups;

/**
 * The names of all topics. A new object is created whenever any topic changes, so comparing references detects a
 * change.
 */
export interface TopicNames {
  keys(): Iterable<string>;
}

/** Evaluates subscription regexes. A regex must match the whole topic name. */
export interface TopicPatterns {
  /** Returns true if the pattern is valid RE2 syntax and within the size limit. */
  isValid(pattern: string): boolean;
  /**
   * Returns the matching topic names in sorted order. An invalid pattern matches nothing. `step` identifies the input
   * that the coordinator is handling, and all calls for that input share one time budget. If the budget runs out, the
   * result is undefined, and a call for a later input resumes the matching.
   */
  match(pattern: string, topics: TopicNames, step: object): readonly string[] | undefined;
}

export interface GroupHost {
  readonly settings: Settings;
  readonly timingsOf: (group: ModernGroups) => GroupTimings;
  readonly patterns: TopicPatterns;
  readonly timeline: Timeline;
  readonly timers: SoftDeadlines<OnDue>;
  readonly groups: Map<string, Group>;
  readonly offsets: OffsetStore;
  /** The broker's limit on the memory of committed offsets, in bytes. */
  readonly offsetLimit: StateLimit;
  /** The broker's limit on the memory of groups, in bytes. */
  readonly groupLimit: StateLimit;
  image(): MetadataImage;
  /** Reads the clock by which committed offsets expire. */
  expiryClock(): ExpiryClock;
  /** Applies a record to the in-memory state and appends it to the log. */
  write(record: GroupRecord, ctx: GroupContext): void;
}
