# What the checks on stand-ins share. Sourced from the repository root, by a script that defines "prepare" and its checks.
# The check "a-b" is the function check_a_b. The scripts need Debian and root.

repository=$PWD
script=$repository/.ci/platforms/${0##*/}
# Holds the stand-in between runs. Delete it to create a new one.
cache=$repository/target/platforms/${0##*/}
url=http://127.0.0.1:8080
shop=$url/api/v1/namespaces/shop

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

install_packages() {
  dpkg -s "$@" >/dev/null 2>&1 ||
    { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"; }
}

# run_checks CHECK... prepares the stand-in, and runs each check in an empty directory and in its own namespaces.
# A check therefore has the default ports to itself, cannot reach a registry, and leaves no process behind.
run_checks() {
  local name status=0
  if [ "$1" = --isolated ]; then
    ip link set lo up
    cd "$cache/checks/$2" || exit
    "check_${2//-/_}"
    return
  fi
  for name; do
    declare -F "check_${name//-/_}" >/dev/null || fail "the checks are $(compgen -A function check_ | cut -c7- | tr _ - | xargs)"
  done
  mkdir -p "$cache"
  prepare "$@"
  for name; do
    rm -rf "$cache/checks/$name"
    mkdir -p "$cache/checks/$name"
    SECONDS=0
    if timeout --foreground -s KILL 30m unshare --net --pid --mount-proc --kill-child "$script" --isolated "$name" </dev/null; then
      echo "$name passed in $SECONDS s"
    else
      echo "$name FAILED; see $cache/checks/$name"
      status=1
    fi
  done
  return $status
}

# exits STATUS PATTERN COMMAND... fails unless the command has that status, and its output matches the regular expression.
exits() {
  local output status=0
  output=$("${@:3}" 2>&1) || status=$?
  [[ $status = "$1" && ${output//$'\r'/} =~ $2 ]] || fail "'${*:3}' should exit with $1 and print '$2', but exited with $status: $output"
}

# prints PATTERN COMMAND...
prints() {
  exits 0 "$@"
}

# await COMMAND... repeats a command until it succeeds. It gives up when the latest background job ends.
await() {
  local deadline=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    { ((SECONDS < deadline)) && kill -0 $!; } || fail "'$*' never succeeded: $(tail -n 20 ./*.log)"
    sleep 0.3
  done
}

request() {
  curl --fail-with-body --silent --show-error --max-time 30 ${token:+--oauth2-bearer "$token"} "$@"
}

# serve COMMAND... starts a server, and waits until it is ready.
serve() {
  "$@" >server.log 2>&1 &
  server_job=$!
  await request "$url/q/health/ready"
}

# stop_server SIGNAL signals the process that listens, which is not the one that "serve" has started.
stop_server() {
  local pid
  # Wine holds the sockets of its programs, so there it is the oldest JVM in the check's namespace.
  pid=$(ss -Hltnp 'sport = 8080' | grep -oP '\(\("(java|muster)[^"]*",pid=\K\d+' || pgrep --oldest --full 'java\.exe')
  kill -s "$1" "$pid"
  wait "$server_job" || true
}

# Publishes an item with the caller's "muster" function, and registers an instance.
publish_and_register() {
  prints '' request -X PUT "$shop"
  # Wine cannot poll a Unix pipe, so the input is a file.
  echo 'pool: 8' >web.yaml
  prints 'web.yaml created' muster -n shop config put web.yaml - <web.yaml
  prints '' request -X PUT "$shop/services/web/instances/web-1" --json '{"address": "127.0.0.1", "port": 80, "ttlSeconds": 600}'
}

# Checks what "publish_and_register" has written, and the dashboard.
read_and_discover() {
  prints 'pool=8' request "$shop/effective/web?as=properties"
  prints '"web-1"' request "$shop/services/web/instances"
  prints '<title>Muster' request "$url"
}
