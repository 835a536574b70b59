/** Restricts a listing to the topics and groups that its reader is authorized to describe. */

/** Decides which topics and groups a listing includes. */
export interface Visibility {
  canDescribe(type: 'TOPIC' | 'GROUP', name: string): boolean;
}

/**
 * No filtering. Use it when the client has the user's own credentials, so that the brokers already filter the results.
 */
export const allVisible: Visibility = { canDescribe: () => true };
