/** The `buffer` package, with the base64url encoding that it lacks. Kafka writes UUIDs in that encoding. */
import { Buffer } from 'buffer/index.js';

type Method = (this: unknown, ...args: unknown[]) => unknown;

function wrap(target: object, name: string, wrapper: (original: Method) => Method): void {
  Reflect.set(target, name, wrapper(Reflect.get(target, name) as Method));
}

/** The package's base64 decoder accepts both alphabets. */
function decodingBase64Url(original: Method): Method {
  return function (value, ...options) {
    return original.call(this, value, ...options.map((option) => (option === 'base64url' ? 'base64' : option)));
  };
}

function encodingBase64Url(original: Method): Method {
  return function (encoding, start, end) {
    if (encoding !== 'base64url') return original.call(this, encoding, start, end);
    const base64 = String(original.call(this, 'base64', start, end));
    return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  };
}

wrap(Buffer, 'from', decodingBase64Url);
wrap(Buffer.prototype, 'write', decodingBase64Url);
wrap(Buffer.prototype, 'toString', encodingBase64Url);

export { Buffer };
