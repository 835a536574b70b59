// Types for the single-file build of protobufjs/minimal, which loads in a third of the time of the regular build. It
// omits the optional `long` package, so 64-bit integers decode as numbers.
declare module 'protobufjs/dist/minimal/protobuf.min.js' {
  import type { Reader, Writer } from 'protobufjs';
  export type { Reader, Writer };
  const minimal: { readonly Reader: typeof Reader; readonly Writer: typeof Writer };
  export default minimal;
}
