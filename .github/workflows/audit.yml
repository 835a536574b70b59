name: Dependency audit
on:
  schedule: [{ cron: '43 5 * * *' }]
  pull_request: { paths: [pnpm-lock.yaml] }
permissions: { contents: read }

jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: npx --yes "$(node -p "require('./package.json').packageManager")" audit --audit-level moderate
