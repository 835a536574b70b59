/** Restricts a listing to the topics and groups that its reader is authorized to describe. */

/** What belongs into a list that is shown. */
export interface Sight {
  sees(type: 'TOPIC' | 'GROUP', name: string): boolean;
}

/** Of a program that asks the cluster as who it is: it is shown no more than it may see. */
export const ownSight: Sight = { sees: () => true };
