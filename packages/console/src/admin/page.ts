/** Serves the console's static files, which are read into memory at startup. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { FastifyInstance } from 'fastify';

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

const notBuilt =
  'The web console has not been built: run "npm run build". The admin API is available, for example at /api/cluster.';

/** Finds the built files, either next to the bundled command or in the `dist` directory of a source checkout. */
function directoryOfPage(): string | undefined {
  const places = ['console', '../../dist/page'].map((place) => fileURLToPath(new URL(place, import.meta.url)));
  return places.find((place) => existsSync(join(place, 'index.html')));
}

export function addPage(app: FastifyInstance): void {
  const directory = directoryOfPage();
  if (directory === undefined) {
    app.get('/', (_request, reply) => reply.code(404).send(notBuilt));
    return;
  }
  for (const name of readdirSync(directory)) {
    const bytes = readFileSync(join(directory, name));
    const zipped = gzipSync(bytes);
    const isEntry = name === 'index.html';
    app.get(isEntry ? '/' : `/${name}`, (request, reply) => {
      // All file names except index.html contain a content hash, so browsers can cache them indefinitely.
      const age = isEntry ? 'no-cache' : 'public, max-age=31536000, immutable';
      const type = types[extname(name)] ?? 'text/plain; charset=utf-8';
      reply.headers({ 'content-type': type, 'cache-control': age, vary: 'accept-encoding' });
      const takesGzip = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '');
      return takesGzip ? reply.header('content-encoding', 'gzip').send(zipped) : reply.send(bytes);
    });
  }
}
