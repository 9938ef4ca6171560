# Builds, starts and stops the examples' processes on loopback. Sourced by "start" and "fleet", in this folder.
# It works in a checkout, and in a release's archive, which has bin/ and takes the clients from the release's maven/ folder.

fail() { echo "$*" >&2; exit 1; }
request() { curl --fail-with-body --silent --show-error --max-time 30 "$@"; }
random_key() { head -c 32 /dev/urandom | base64; }

root=$(dirname "$PWD")
server_port=${SERVER_PORT:-8080}
cart_port=${CART_PORT:-8081}
server=http://127.0.0.1:$server_port
shop=$server/api/v1/namespaces/shop
cart=http://127.0.0.1:$cart_port/cart
jdk=${JAVA_HOME:+$JAVA_HOME/bin/}
pids=()
MUSTER_JAR=${MUSTER_JAR:+$(realpath "$MUSTER_JAR")}
if [ -d "$root/src" ]; then
  bin=$root/src/main/dist/bin
  export SERVER_JAR=${MUSTER_JAR:-$root/target/quarkus-app/quarkus-run.jar}
else
  bin=$root/bin
  export SERVER_JAR=${MUSTER_JAR:-}
fi

# require_free PORT VARIABLE
require_free() {
  ! (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null || fail "Port $1 is in use. Set $2 to another one."
}

# build MAVEN_OPTION... packages modules, and prints only a line for each module and the errors.
build() {
  local line
  (cd .. && ./mvnw -B -ntp -DskipTests "$@" package) | while IFS= read -r line; do
    case $line in
      '[INFO] Building '*': /'*) ;; # A file, not a module.
      '[INFO] Building '*) echo "  ${line#* }" ;;
      *ERROR*) echo "$line" >&2 ;;
    esac
  done
}

# prepare OPTION SERVICE,... checks the machine and, unless the option is --no-build, builds the services.
prepare() {
  local program service repository=${MUSTER_REPOSITORY:-$(dirname "$root")/maven}
  [[ $1 = '' || $1 = --no-build ]] || fail "Usage: $0 [--no-build]"
  for program in "${jdk}jar" curl; do
    command -v "$program" >/dev/null || fail "The examples need JDK 25 or newer and curl, but $program was not found."
  done
  require_free "$server_port" SERVER_PORT
  require_free "$cart_port" CART_PORT
  [ -z "$1" ] || return 0

  local duration="The first build downloads dependencies, and takes several minutes."
  if [ -d "$root/src" ]; then
    [ -n "${MUSTER_JAR:-}" ] || ../start --build
    echo "Building the examples and their client libraries. $duration"
    build -f examples/pom.xml -pl "$2" -am
  else
    [ -d "$repository/dev/muster" ] ||
      fail "The client libraries are not in $repository. Unpack the release's muster-maven archive, and set MUSTER_REPOSITORY to the absolute path of its maven folder."
    echo "Building the examples. $duration"
    for service in ${2//,/ }; do
      build -f "examples/$service/pom.xml" -Dmuster.repository="$repository"
    done
  fi
}

# Stops the services before Muster, which they need for draining. Some may have been killed already.
stop() {
  local pid services=()
  trap '' INT TERM
  echo "Stopping ..."
  for pid in $(jobs -rp); do
    [ "$pid" = "${pids[0]}" ] || services+=("$pid")
  done
  [ ${#services[@]} -gt 0 ] && kill "${services[@]}" 2>/dev/null && wait "${services[@]}" || true
  kill "${pids[0]}" 2>/dev/null || true
  wait
  rm -f "$run"/*.pid
}

# supervise NAME COMMAND... restarts a command as systemd or Kubernetes would: at once if Muster has asked for that, or else after a minute.
supervise() {
  local status
  # Ctrl-C reaches the supervisor too, which must live until "stop" tells it to end its command.
  trap '' INT
  trap 'kill $! 2>/dev/null || true; wait; exit' TERM
  while true; do
    "${@:2}" &
    echo $! >"$run/$1.pid"
    wait $! && status=0 || status=$?
    echo "$1 has exited with $status"
    sleep $((status == 75 ? 0 : 60)) &
    wait $!
  done
}

# launch NAME COMMAND... gives the command a supervisor if it has opted in to restarts.
launch() {
  if [ "${MUSTER_RESTART:-}" = exit ]; then
    supervise "$@" >"$run/$1.log" 2>&1 &
    echo "Started $1 under a supervisor"
  else
    "${@:2}" >"$run/$1.log" 2>&1 &
    echo $! >"$run/$1.pid"
    echo "Started $1, pid $!"
  fi
  pids+=($!)
}

# launch_jar NAME JAR [JVM_OPTION...]
launch_jar() {
  MUSTER_URL=$server launch "$1" "${jdk}java" -Xmx256m -XX:TieredStopAtLevel=1 "${@:3}" -jar "$2"
}

# launch_quarkus SERVICE INSTANCE_ID PORT
# Several JVMs start at once, so on a small machine they need longer than the default start timeout.
launch_quarkus() {
  launch_jar "$2" "$1/target/quarkus-app/quarkus-run.jar" -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port="$3" \
    -Dmuster.registration.instance-id="$2" -Dmuster.client-name="$2" -Dmuster.cache-directory="$run/$2-cache" \
    -Dmuster.start-timeout-millis=90000
}

# await_url [CURL_OPTION...] URL
await_url() {
  local pid deadline=$((SECONDS + 120))
  until request "$@" >/dev/null 2>&1; do
    for pid in "${pids[@]}"; do
      kill -0 "$pid" 2>/dev/null || fail "Process $pid exited: $(tail -n 20 "$run"/*.log)"
    done
    ((SECONDS < deadline)) || fail "Timed out waiting for $*. See $run."
    sleep 0.2
  done
}

# start_muster FILE... starts a node with fresh data, and imports these files of config-repo into the namespace "shop".
start_muster() {
  mkdir -p target
  run=$(mktemp -d "$PWD/target/run-XXXXXX")
  echo "Logs: $run"
  unset MUSTER_URL MUSTER_NAMESPACE MUSTER_TOKEN MUSTER_RESTART
  # With -Xshare, the launcher does not spend a minute on its startup cache.
  JAVA_OPTS="-Xshare:auto -Xmx256m -XX:TieredStopAtLevel=1" MUSTER_SECRETS_KEYS="example:$(random_key)" \
    launch muster "$bin/muster" server --data-dir "$run/data" \
    -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port="$server_port" -Dmuster.zookeeper.enabled=false -Dmuster.nacos.enabled=false
  trap stop EXIT
  trap 'exit 0' INT TERM
  await_url "$server/q/health/ready"

  (cd config-repo && "${jdk}jar" --create --no-manifest --file "$run/config.zip" "$@")
  {
    request -X PUT "$shop"
    request -X PUT "$shop/configs/secrets/catalog.yml?secret=true" --data-binary @- <<<"catalog.api-key: '$(random_key)'"
    request "$shop/import" -H 'Content-Type: application/zip' --data-binary "@$run/config.zip"
  } >"$run/import.log"
}
