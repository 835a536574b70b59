// The VitePress configuration. scripts/site/main.ts writes the pages and the sidebar into .cache/ first.
import { existsSync, readFileSync } from 'node:fs';
import { defineConfig } from 'vitepress';
import { licensesFile, licensesOf } from '../../scripts/licenses.ts';

const base = process.env.SITE_BASE ?? '/';

/** A Vite plugin that adds the licenses of the libraries in the site's scripts. */
const licenses = {
  name: 'licenses',
  generateBundle(_options, bundle) {
    const modules = Object.values(bundle).flatMap(({ moduleIds = [] }) => moduleIds);
    const files = modules.map((id) => id.split('?')[0]).filter((file) => existsSync(file));
    this.emitFile({ type: 'asset', fileName: licensesFile, source: licensesOf(files) });
  },
};

export default defineConfig({
  title: 'Tidelog',
  description: 'A Kafka-compatible streaming broker for Node.js',
  base,
  srcDir: '.cache/pages',
  outDir: 'dist',
  cacheDir: '.cache/vite',
  head: [['link', { rel: 'icon', href: 'data:,' }], ['link', { rel: 'license', href: base + licensesFile }]],
  ignoreDeadLinks: 'localhostLinks',
  // The search index is one large chunk, which loads only when the user searches.
  vite: { build: { chunkSizeWarningLimit: 4000 }, plugins: [licenses] },
  markdown: {
    // Use GitHub's anchors, so that the same links work in the repository and on the site.
    anchor: {
      slugify: (heading) => heading.toLowerCase().replaceAll(/[^\w\- ]/g, '').replaceAll(' ', '-'),
    },
    // Braces in text and in code spans are literal, not attribute lists or Vue expressions.
    attrs: { disable: true },
    config(markdown) {
      const render = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (...args) => render(...args).replace('<code', '<code v-pre');
      // The search index renders every page a second time, and highlighting is the slowest part of that.
      const { highlight } = markdown.options;
      const highlighted = new Map();
      markdown.options.highlight = (...args) => highlighted.getOrInsertComputed(args.join(), () => highlight(...args));
    },
  },
  themeConfig: {
    nav: [
      { text: 'Playground', link: '/playground/', target: '_self' },
      { text: 'Tutorial', link: '/start/tutorial' },
      { text: 'Test kit', link: '/testing' },
      { text: 'Operations', link: '/operate/deployment' },
      { text: 'Reference', link: '/reference/broker-configuration', activeMatch: '^/reference/' },
    ],
    sidebar: JSON.parse(readFileSync(new URL('../.cache/sidebar.json', import.meta.url), 'utf8')),
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true } },
    footer: { message: 'Tidelog is pre-release software under the Apache-2.0 license.' },
  },
});
