#!/usr/bin/env bash
# Tests docker-compose.yml end to end. It builds the image, starts three brokers, and produces with acks=all to a topic
# with three replicas while it kills and restarts each broker. It then verifies every record and the clean shutdown.
#
# Requires a Docker engine, docker compose (v1 or v2) and kcat. If one is missing, the check is skipped, or fails when
# CI=true or --require is set.
#
#   scripts/compose-check.sh [--require] [records]     the default is one million records
set -euo pipefail
cd "$(dirname "$0")/.."
required=${CI:-false}
records=1000000
for argument in "$@"; do
  case $argument in
    --require) required=true ;;
    *[!0-9]* | '') sed -n '2,8p' "$0"; exit 2 ;;
    *) records=$argument ;;
  esac
done
image=${TIDELOG_IMAGE:-tidelog:local}
export TIDELOG_IMAGE=$image
# The check covers the generated token.
unset ADMIN_TOKEN
work=$(mktemp -d)

skip() {
  echo "compose skipped=\"$1\""
  if [ "$required" = true ]; then exit 1; fi
  exit 0
}
fail() { echo "compose failed=\"$1\"" >&2; exit 1; }
command -v docker >/dev/null || skip 'no docker command'
docker info >/dev/null 2>&1 || skip 'no Docker engine is running'
command -v kcat >/dev/null || skip 'no kcat: apt-get install kcat'
if docker compose version >/dev/null 2>&1; then compose=(docker compose); else compose=(docker-compose); fi
command -v "${compose[0]}" >/dev/null || skip 'neither "docker compose" nor "docker-compose"'
compose+=(-p tidelog-check)

certificate=deploy/ca-of-this-machine.crt
finish() {
  local status=$?
  if [ $status -ne 0 ]; then "${compose[@]}" logs --tail 40 2>&1 | tail -120 || true; fi
  "${compose[@]}" down -v --timeout 10 >/dev/null 2>&1 || true
  rm -rf "$work" "$certificate"
  exit $status
}
trap finish EXIT

seconds() { date +%s.%N; }
since() { awk -v a="$1" -v b="$(seconds)" 'BEGIN { printf "%.1f", b - a }'; }
# Prints the container ID of a service, even if the container is stopped.
container() { "${compose[@]}" ps -q -a "$1" 2>/dev/null || "${compose[@]}" ps -q "$1"; }
health() { docker inspect -f '{{.State.Health.Status}}' "$(container "$1")" 2>/dev/null || echo none; }
healthy() {
  for _ in $(seq 300); do
    local all=yes
    for service in "$@"; do [ "$(health "$service")" = healthy ] || all=no; done
    [ $all = yes ] && return 0
    sleep 0.2
  done
  fail "not healthy within a minute: $*"
}

if [ -n "${NODE_EXTRA_CA_CERTS:-}" ]; then cp "$NODE_EXTRA_CA_CERTS" "$certificate"; fi
started=$(seconds)
docker build --network host -q -f deploy/Dockerfile -t "$image" . >/dev/null
echo "compose build_s=$(since "$started") image_mb=$(docker image inspect -f '{{.Size}}' "$image" | awk '{ printf "%d", $1 / 1e6 }')"
[ "$(docker image inspect -f '{{.Config.User}}' "$image")" = 1000:1000 ] || fail 'the image runs as root'
writable=$(docker run --rm "$image" find /app /opt/kafka/bin ! -type l \( -writable -o -user 1000 \) -print -quit)
[ -z "$writable" ] || fail "the image's user can modify $writable"
scripts/release/check-image.sh "$image" >/dev/null

# A node that is still starting or waiting for its quorum must stop promptly on SIGTERM, even as PID 1.
for after in 0.5 3; do
  isolated=$(docker run -d -e KAFKA_PROCESS_ROLES=broker,controller -e KAFKA_NODE_ID=1 \
    -e KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093 -e KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
    -e KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093,2@nowhere:9093,3@nowhere:9093 "$image")
  sleep $after
  started=$(seconds)
  docker stop -t 30 "$isolated" >/dev/null
  stop_s=$(since "$started")
  code=$(docker inspect -f '{{.State.ExitCode}}' "$isolated")
  docker rm -v "$isolated" >/dev/null
  echo "compose stopped_after_s=$after stop_s=$stop_s exit_code=$code"
  [ "$code" = 0 ] || [ "$code" = 143 ] || fail 'a node that was not ready did not stop on SIGTERM'
done

# Starts a single node with the given options of `docker run`, and checks that a topic's data is under the given path.
check_node() {
  local name=$1 data=$2 node
  shift 2
  node=$(docker run -d "$@" "$image")
  for _ in $(seq 300); do
    docker exec "$node" /etc/kafka/docker/health 2>/dev/null && break
    [ "$(docker inspect -f '{{.State.Running}}' "$node")" = true ] || break
    sleep 0.2
  done
  local works=true
  docker exec "$node" sh -c "tidelog produce checked one && test -d $data" >/dev/null || works=false
  [ $works = true ] || docker logs --tail 20 "$node"
  docker rm -f -v "$node" >/dev/null
  [ $works = true ] || fail "the node does not work with: $name"
  echo "compose works=\"$name\""
}
echo 'num.partitions=2' >"$work/server.properties"
chmod 644 "$work/server.properties"
mounted=(-v "$work/server.properties:/mnt/shared/config/server.properties:ro")
restricted=(--read-only --cap-drop ALL --security-opt no-new-privileges)
check_node 'a mounted file' /var/lib/kafka/data/checked-1 "${mounted[@]}"
check_node 'a read-only root' /var/lib/kafka/data/checked-0 "${restricted[@]}"
check_node 'another user and a mounted file' /var/lib/kafka/data/checked-1 --user 1000670000:0 "${mounted[@]}"
check_node 'a read-only root, another user and group, and a mounted file' /var/lib/kafka/data/checked-1 \
  "${restricted[@]}" --user 12345:12345 "${mounted[@]}"
check_node "Bitnami's variables and volume" /bitnami/kafka/data/checked-2 \
  --user 1001 -v /bitnami -e KAFKA_CFG_NUM_PARTITIONS=3

# The check does not need Grafana.
started=$(seconds)
"${compose[@]}" up -d --no-build broker-1 broker-2 broker-3 prometheus >/dev/null 2>&1 || fail 'up failed'
healthy broker-1 broker-2 broker-3
healthy_s=$(since "$started")
for _ in $(seq 300); do
  scraped=$(curl -s 'localhost:9090/api/v1/query?query=sum(up)' || true)
  [[ $scraped == *'"3"'* ]] && break
  sleep 0.2
done
[[ $scraped == *'"3"'* ]] || fail "Prometheus does not scrape all brokers within a minute: $scraped"
echo "compose healthy_s=$healthy_s scraped_s=$(since "$started")"
token=$(docker exec "$(container broker-1)" cat /var/lib/kafka/data/admin.token) || fail 'no admin token was generated'
[[ $(docker logs "$(container broker-1)" 2>&1) != *"$token"* ]] || fail 'the admin token was logged'
code=$(curl -s -o /dev/null -w '%{http_code}' -H "authorization: Bearer $token" localhost:8090/api/cluster)
[ "$code" = 200 ] || fail "the console returned status $code"
code=$(curl -s -o /dev/null -w '%{http_code}' localhost:8090/api/cluster)
[ "$code" = 401 ] || fail "the console returned status $code without a token"
code=$(curl -s -o /dev/null -w '%{http_code}' localhost:8081/subjects)
[ "$code" = 200 ] || fail "the schema registry returned status $code"
for service in broker-1 broker-2 broker-3 prometheus; do
  public=$(docker port "$(container $service)" | grep -vF -- '-> 127.0.0.1:' || true)
  [ -z "$public" ] || fail "$service publishes a port beyond the loopback address: $public"
done
sleep 10
rss=$(for one in 1 2 3; do grep VmRSS "/proc/$(docker inspect -f '{{.State.Pid}}' "$(container broker-$one)")/status"; done)
echo "compose idle_mib=$(awk '{ sum += $2 } END { printf "%d", sum / 1024 }' <<<"$rss")"

docker exec "$(container broker-1)" kafka-topics --create --bootstrap-server broker-1:9092 \
  --topic checked --partitions 3 --replication-factor 3 >/dev/null
seq "$records" | awk '{ print $1 " of the records that the compose check sends through three brokers" }' >"$work/sent"
bootstrap=localhost:9092,localhost:9094,localhost:9096
started=$(seconds)
# Send 40 parts and wait for a kill after every 10, so that each broker is killed while records are in flight.
split --number l/40 "$work/sent" "$work/piece-"
feed() {
  local fed=0
  for piece in "$work"/piece-*; do
    until [ $fed -lt 10 ] || [ -e "$work/killed-$((fed / 10))" ]; do sleep 0.2; done
    cat "$piece"
    fed=$((fed + 1))
    sleep 1
  done
}
feed |
  kcat -b $bootstrap -P -t checked -X acks=all -X enable.idempotence=true -X message.timeout.ms=120000 \
    -X queue.buffering.max.messages=20000 -X linger.ms=5 &
producing=$!
kills=0
# Kill the brokers in rotation, waiting until the cluster is healthy after each restart.
while kill -0 $producing 2>/dev/null; do
  broker=broker-$((kills % 3 + 1))
  sleep 1
  docker kill "$(container $broker)" >/dev/null
  kills=$((kills + 1))
  touch "$work/killed-$kills"
  sleep 2
  docker start "$(container $broker)" >/dev/null
  healthy broker-1 broker-2 broker-3
done
wait $producing || fail 'the producer failed'
[ $kills -ge 3 ] || fail "the producer ended after $kills kills: give it more records"
echo "compose produced=$records produce_s=$(since "$started") kills=$kills"

kcat -b $bootstrap -C -t checked -o beginning -e -q -X isolation.level=read_committed >"$work/received"
sort "$work/received" >"$work/received.sorted"
sort "$work/sent" >"$work/sent.sorted"
lost=$(comm -23 "$work/sent.sorted" "$work/received.sorted" | wc -l)
more=$(comm -13 "$work/sent.sorted" "$work/received.sorted" | wc -l)
echo "compose consumed=$(wc -l <"$work/received") lost=$lost duplicates=$more"
[ "$lost" = 0 ] && [ "$more" = 0 ] || fail 'the consumed records differ from the produced records'

containers=$(for service in broker-1 broker-2 broker-3; do container "$service"; done)
started=$(seconds)
"${compose[@]}" stop >/dev/null 2>&1
stop_s=$(since "$started")
codes=$(for one in $containers; do docker inspect -f '{{.State.ExitCode}}' "$one"; done | sort -u | tr '\n' ' ')
echo "compose stop_s=$stop_s exit_codes=${codes% }"
[ "${codes% }" = 0 ] || fail 'a broker did not stop cleanly on SIGTERM'
echo 'compose passed'
