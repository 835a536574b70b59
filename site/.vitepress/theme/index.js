// The site uses the system's fonts, because VitePress does not include the license of its font.
import theme from 'vitepress/theme-without-fonts';
import Layout from './layout.vue';

export default { extends: theme, Layout };
