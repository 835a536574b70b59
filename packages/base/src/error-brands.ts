type ErrorClass = abstract new (...args: never[]) => Error;

/**
 * Makes `instanceof` recognize errors that were created by another copy of these classes. An application has two copies
 * if a dependency installs another version of a package, or if it bundles the package more than once.
 *
 * Each key identifies its class across copies, so it must be unique and must never change. The name of the class is not
 * used, because minifiers change it. A subclass that is not listed keeps the standard behavior of `instanceof`.
 */
export function brandErrorClasses(classes: Readonly<Record<string, ErrorClass>>): void {
  for (const [key, errorClass] of Object.entries(classes)) {
    const brand = Symbol.for(`tidelog.error.${key}`);
    function hasInstance(this: ErrorClass, value: unknown): boolean {
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && brand in value;
    }
    Object.defineProperty(errorClass.prototype, brand, { value: true });
    Object.defineProperty(errorClass, Symbol.hasInstance, { value: hasInstance, configurable: true });
  }
}
