<!-- The default layout, with the first commands and a picture of the console on the home page's first screen. -->
<script setup>
import theme from 'vitepress/theme-without-fonts';

const { Layout } = theme;
const commands = `npm start
npm run tidelog -- produce hello world
npm run tidelog -- consume hello`;
</script>

<template>
  <Layout>
    <template #home-hero-info-after>
      <figure class="commands">
        <figcaption>Start a cluster in a clone, and use it from a second terminal:</figcaption>
        <pre tabindex="0">{{ commands }}</pre>
      </figure>
    </template>
    <template #home-hero-image>
      <img class="screenshot" src="../../../docs/images/console.png" alt="The web console's overview page" />
    </template>
  </Layout>
</template>

<style>
/* The default theme expects a small logo above centered text. The ID takes precedence over its scoped rules. */
#app .VPHero {
  padding-bottom: 40px;

  .container {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 400px), 1fr));
    align-items: center;
    gap: 32px;
    text-align: left;
  }

  .main,
  .image,
  .image-container {
    order: 0;
    width: auto;
    height: auto;
    margin: 0;
    transform: none;
  }

  .name,
  .text {
    margin: 0;
    font-size: clamp(28px, 3.2vw, 40px);
    line-height: 1.2;
  }

  .tagline {
    margin: 0;
    font-size: 17px;
    line-height: 1.5;
  }

  .actions {
    justify-content: start;
    padding-top: 20px;
  }
}

.commands {
  margin-top: 20px;
  padding: 12px 16px;
  border-radius: 8px;
  background: var(--vp-code-block-bg);
  font-size: clamp(11.5px, 3.2vw, 14px);

  figcaption {
    color: var(--vp-c-text-2);
  }

  pre {
    margin: 0;
    overflow-x: auto;
  }
}

.screenshot {
  border: 1px solid var(--vp-c-divider);
  border-radius: 8px;
  box-shadow: var(--vp-shadow-3);
}

.examples {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 540px), 1fr));
  column-gap: 16px;
}
</style>
