// Node loads the @tidelog packages from their sources in this repository. Your own project needs no configuration.
export default { test: { experimental: { viteModuleRunner: false }, testTimeout: 120_000 } };
