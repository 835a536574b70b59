/** Tracks whether the broker has loaded its first metadata image. */

export interface FirstImage {
  readonly isLoaded: boolean;
  readonly promise: Promise<void>;
}
