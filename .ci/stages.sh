# Runs named stages and reports their durations. Sourced by ./verify, .ci/extended and .ci/release from the repository root.
# The stage "a-b" is the function stage_a_b. A failed stage fails the script, but the other stages still run.

# These JVMs exit before the optimizing compiler pays off.
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Xms2g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ${MAVEN_OPTS:-}"

logs=target/stages
mkdir -p $logs
summary=$(mktemp)
# Tests that lack a program add a line to this file. With CI=true they fail instead.
SKIPPED_TESTS=$(mktemp)
export SKIPPED_TESTS
trap 'rm -f "$summary" "$SKIPPED_TESTS"' EXIT
trap 'trap - INT; kill_descendants $$; exit 130' INT TERM

# Background jobs of a script ignore Ctrl-C.
kill_descendants() {
  # shellcheck disable=SC2046 # a list of process ids
  kill $(descendants "$1") 2>/dev/null || true
}

# Lists parents first, so that a killed stage is not reported as a failure.
descendants() {
  local child
  for child in $(pgrep -P "$1"); do
    echo "$child"
    descendants "$child"
  done
}

# Fails a stage that cannot run on this machine. No stage is ever skipped.
fail() {
  echo "Cannot run: $1" >&2
  exit 1
}

# shellcheck disable=SC2120 # the arguments are optional
failsafe() {
  rm -f target/failsafe-reports/failsafe-summary.xml
  ./mvnw -B -ntp failsafe:integration-test failsafe:verify "$@"
}

# Runs stages in order. Do not call it in a condition, where bash ignores "set -e".
run() {
  local name started result
  for name; do
    if ! declare -F "stage_${name//-/_}" >/dev/null; then
      echo "Unknown stage '$name'. Stages: $(compgen -A function stage_ | cut -c7- | tr _ - | xargs)" >&2
      exit 2
    fi
    echo "==> $name (log: $logs/$name.log)"
    started=$SECONDS
    set +e
    (set -e; "stage_${name//-/_}") >"$logs/$name.log" 2>&1
    case $? in
      0) result=passed; grep -aE 'Tests run: .*Skipped: [0-9]+$|Tests .* passed' "$logs/$name.log" ;;
      *) result=FAILED; tail -n 150 "$logs/$name.log" ;;
    esac
    set -e
    printf '%-20s %-8s %s\n' "$name" $result "$(duration $((SECONDS - started)))" | tee -a "$summary"
  done
}

# Runs stages at the same time. The first failure stops the others and ends the script.
run_or_stop() {
  local name
  for name; do
    run "$name" &
  done
  while passing && [ -n "$(jobs -rp)" ]; do
    wait -n || true
  done
  passing || {
    kill_descendants $$
    finish
  }
}

duration() {
  printf '%3d:%02d' $(($1 / 60)) $(($1 % 60))
}

passing() {
  ! grep -q FAILED "$summary"
}

finish() {
  wait
  printf '\n%s\n%-29s %s\n' "$(cat "$summary")" total "$(duration $SECONDS)"
  sort -u "$SKIPPED_TESTS" | sed 's/^/SKIPPED: /'
  passing || exit 1
  exit 0
}
