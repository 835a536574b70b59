// The site uses the system's fonts, because VitePress does not include the license of its font.
export { default } from 'vitepress/theme-without-fonts';
