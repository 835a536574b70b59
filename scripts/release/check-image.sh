#!/usr/bin/env bash
# Checks that an image has this checkout's version and its licenses, and that it keeps a record across a clean restart.
#
#   scripts/release/check-image.sh <image> [option of docker run]...
set -euo pipefail
version=$(sed -n 's/^appVersion: //p' "$(dirname "$0")/../../deploy/helm/tidelog/Chart.yaml")
container=$(docker run --detach --env KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092 "${@:2}" "$1")
trap 'docker rm --force --volumes "$container" >/dev/null' EXIT

fail() { docker logs --tail 40 "$container" >&2; echo "The image check failed: $1" >&2; exit 1; }
inside() { docker exec "$container" "$@"; }
wait_until_healthy() {
  for _ in $(seq 300); do
    inside /etc/kafka/docker/health &>/dev/null && return
    sleep 1
  done
  fail 'the broker was not healthy within five minutes'
}

wait_until_healthy
[[ $(inside tidelog --version) == *"$version"* ]] || fail "the version is not $version"
for file in /app/LICENSE /app/{dist/bundle,updater}/THIRD-PARTY-LICENSES.txt; do
  inside test -s "$file" || fail "$file is missing"
done
inside tidelog produce hello 'hello, world' || fail 'the broker did not accept a record'
docker stop -t 60 "$container" >/dev/null
[ "$(docker wait "$container")" = 0 ] || fail 'the broker did not stop cleanly'
docker start "$container" >/dev/null
wait_until_healthy
[[ $(inside tidelog consume hello --exit) == *'hello, world'* ]] || fail 'the record is missing after a restart'
echo "$1 passed the image check."
