# This file keeps Stryker out of the main workspace.
# Stryker uses the vitest of the main workspace.
autoInstallPeers: false
