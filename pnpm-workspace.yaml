packages:
  - packages/*
  - test/*
  - bench
# Only these may run an install script; everything else ships what it needs.
allowBuilds:
  node: true
  protobufjs: false
  esbuild: false
onlyBuiltDependencies:
  - node
savePrefix: ""
