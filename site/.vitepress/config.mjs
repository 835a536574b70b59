// The VitePress configuration. scripts/site/main.ts writes the pages and the sidebar into .cache/ first.
import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitepress';

const base = process.env.SITE_BASE ?? '/';

export default defineConfig({
  title: 'Tidelog',
  description: 'A Kafka-compatible streaming broker for Node.js',
  base,
  srcDir: '.cache/pages',
  outDir: 'dist',
  cacheDir: '.cache/vite',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  ignoreDeadLinks: 'localhostLinks',
  // The search index is one large chunk, which loads only when the user searches.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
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
    },
  },
  themeConfig: {
    nav: [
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
