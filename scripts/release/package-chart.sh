#!/usr/bin/env bash
# Packages the Helm chart into the current directory, with the published image of the same version as its default.
#
#   scripts/release/package-chart.sh <registry>/<repository>
set -euo pipefail
image=${1:?expected the name of the image without a tag}
root=$(dirname "$0")/../..
chart=$(mktemp -d)
trap 'rm -rf "$chart"' EXIT

cp -R "$root/deploy/helm/tidelog/." "$root/LICENSE" "$chart"
# An empty tag selects the chart's appVersion.
sed "/^image:/,/^\$/ {
  s|^  registry: .*|  registry: ${image%%/*}|
  s|^  repository: .*|  repository: ${image#*/}|
  s|^  tag: .*|  tag: ''|
}" "$root/deploy/helm/tidelog/values.yaml" >"$chart/values.yaml"
helm lint --strict "$chart"
helm package "$chart"
