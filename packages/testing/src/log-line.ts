/** A log entry written by a node, as passed to `ClusterOptions.onLog`. */
export interface LogLine {
  /** ID of the node that wrote the entry. */
  readonly nodeId: number;
  /** Severity of the entry. */
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  /** Structured context, such as the topic and partition, or an error in `err`. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Human-readable description of the event. */
  readonly message: string;
}
