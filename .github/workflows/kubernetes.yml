name: Kubernetes
on:
  pull_request:
    paths: ['deploy/**', 'packages/updater/**', 'test/conformance/src/**kubernetes**', '.github/actions/kind/**']
  workflow_dispatch:
permissions: { contents: read }

jobs:
  kind:
    strategy:
      fail-fast: false
      matrix:
        filters:
          - helm.long kubernetes-checks kubernetes-gitops kubernetes-nodes
          - kubernetes-upgrades
          - kubernetes-security
          - kubernetes-recovery kubernetes-scaling
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - uses: ./.github/actions/kind
      - run: npm run test:all -- long ${{ matrix.filters }}
