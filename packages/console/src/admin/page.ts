/** The console's page: a handful of files that the build has put beside the program, kept in memory once read. */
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

const notBuilt = 'The console is not built: npm run build. The API is there, for example /api/cluster.';

/** Beside the bundled command, or where a checkout that runs from its source has it. */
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
      // All names but the entry's carry a hash of what is in the file.
      const age = isEntry ? 'no-cache' : 'public, max-age=31536000, immutable';
      const type = types[extname(name)] ?? 'application/octet-stream';
      reply.headers({ 'content-type': type, 'cache-control': age, vary: 'accept-encoding' });
      const takesGzip = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '');
      return takesGzip ? reply.header('content-encoding', 'gzip').send(zipped) : reply.send(bytes);
    });
  }
}
