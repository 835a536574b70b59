/** Tracks whether the broker has loaded its first metadata image. */

export interface FirstImage {
  readonly isLoaded: boolean;
  /** Resolves when the image is loaded. If that takes too long, rejects with an error that closes the connection. */
  readonly promise: Promise<void>;
}
