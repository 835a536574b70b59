packages:
  - packages/*
  - test/*
  - bench
  - examples
# Only these packages may run an install script.
allowBuilds:
  node: true
  protobufjs: false
  esbuild: false
  msgpackr-extract: false
  '@parcel/watcher': false
onlyBuiltDependencies:
  - node
savePrefix: ""
