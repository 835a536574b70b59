/** The DOM's declaration of `MessagePort` hides Node's, whose methods `realTime` uses under fake timers. */
interface MessagePort {
  ref(): void;
  unref(): void;
}
