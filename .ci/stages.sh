# Runs named stages and reports their durations. Sourced by ./verify and the scripts in .ci, from the repository root. Works with Bash 3.2.
# The stage "a-b" is the function stage_a_b. A failed stage fails the script, but the other stages still run.

source .ci/jvm.sh
# The report reads the logs.
export NO_COLOR=1

logs=target/stages
mkdir -p $logs
# A script that exports CALLERS_RESULTS collects and reports the results of the scripts that it calls.
results=${CALLERS_RESULTS:-$(mktemp -d)}
is_outermost=true
[ -z "${CALLERS_RESULTS:-}" ] || is_outermost=false
summary=$results/summary
# Tests that lack a program add a line to this file. With CI=true they fail instead.
export SKIPPED_TESTS=$results/skipped
touch "$summary" "$SKIPPED_TESTS"
trap '! $is_outermost || rm -rf "$results"' EXIT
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

# Each stage has its own temporary files and summary, so that several can run at once.
# shellcheck disable=SC2120 # the arguments are optional
failsafe() {
  local verdict=$PWD/$logs/$stage.xml
  rm -f "$verdict"
  ./mvnw -B -ntp failsafe:integration-test failsafe:verify -DtempDir="failsafe-$stage" -Dtests.summary="$verdict" "$@"
}

# Marks the application tests with access control, which .ci/run has.
# shellcheck disable=SC2034 # the scripts use it
access_profile='^@TestProfile(TokensOnly'

# Runs the @QuarkusTest classes in the given files ("includes"), or the others ("excludes"). A tag could not
# select them, because Quarkus builds the server for the profile of every class that JUnit loads.
application_tests() {
  # An earlier run leaves its audit log, in which the tests would find the same names.
  rm -rf target/test-data
  cut -d/ -f4- <<<"$2" >"$results/$stage.classes"
  ./mvnw -B -ntp quarkus:generate-code-tests surefire:test@application-test "-Dsurefire.${1}File=$results/$stage.classes"
}

run_logged() (
  set -e
  stage=$1
  "stage_${stage//-/_}" >"$logs/$stage.log" 2>&1
)

# Runs stages in order. Do not call it in a condition, where bash ignores "set -e".
run() {
  local name result wall user system TIMEFORMAT='%0R %0U %0S'
  for name; do
    if ! declare -F "stage_${name//-/_}" >/dev/null; then
      echo "Unknown stage '$name'. Stages: $(compgen -A function stage_ | cut -c7- | tr _ - | xargs)" >&2
      exit 2
    fi
    echo "==> $name (log: $logs/$name.log)"
    set +e
    # In a subshell, "time" does not count background stages that end meanwhile.
    (time run_logged "$name") 2>"$results/$name.time"
    case $? in
      0) result=passed; grep -aE 'Tests run: .*Skipped: [0-9]+$|Tests .* passed' "$logs/$name.log" ;;
      *) result=FAILED; tail -n 150 "$logs/$name.log" ;;
    esac
    set -e
    read -r wall user system <<<"$(tail -n 1 "$results/$name.time")"
    row "$name" $result "$(duration "$wall")" "$(duration $((user + system)))" "$(budget "$name")" | tee -a "$summary"
  done
}

# Runs stages at the same time. The first failure stops the others and ends the script.
run_or_stop() {
  local name
  for name; do
    run "$name" &
  done
  await_or_stop
}

# Waits for the background jobs. The first failed stage stops the others and ends the script.
await_or_stop() {
  while passing && [ "$(running_jobs)" -gt 0 ]; do
    sleep 0.5
  done
  passing || abort
}

# Starts a command in the background, once at most one other is running. More would starve the tests' servers on two cores.
in_turn() {
  while [ "$(running_jobs)" -gt 1 ]; do
    sleep 1
  done
  "$@" &
}

running_jobs() {
  jobs -rp | awk 'END { print NR }'
}

passing() {
  ! grep -q FAILED "$summary"
}

# Stops the running stages and fails the script.
abort() {
  kill_descendants $$
  finish 1
}

# Waits for all stages, and exits with 1 if one has failed, or else with the given status or 0.
finish() {
  wait
  ! $is_outermost || report
  passing || exit 1
  exit "${1:-0}"
}

report() {
  class_durations | sort -rn | awk 'NR == 1 { print "\nThe slowest test classes:" } NR <= 20 { printf "%6.1f s  %-14s %s\n", $1, $2, $3 }'
  echo
  row stage result wall CPU "${BUDGETS:+budget}"
  cat "$summary"
  row total '' "$(duration $SECONDS)" "$(duration "$(awk -F '[ :]+' '{ sum += 60 * $5 + $6 } END { print sum + 0 }' "$summary")")" "$(budget total)"
  sort -u "$SKIPPED_TESTS" | sed 's/^/SKIPPED: /'
  awk '$2 == "FAILED" { print $1 }' "$summary" | while read -r name; do
    echo "FAILED: see $logs/$name.log"
    grep -aE -m6 -A3 '^(\[ERROR\]| FAIL) +[A-Za-z]' "$logs/$name.log" | cut -c1-600 || true
  done
}

# Prints the seconds, the stage and the name of each class that Maven has run, and of each file that Vitest has run.
class_durations() {
  local name
  while read -r name _; do
    LC_ALL=C awk -v stage="$name" '
      /Tests run: .* -- in / { class = $NF; sub(/.*Time elapsed: /, ""); print $1, stage, class }
      $2 ~ /\.tsx?$/ && $NF ~ /^[0-9]+ms$/ { print $NF / 1000, stage, $2 }' "$logs/$name.log"
  done <"$summary"
}

# Prints a stage's CPU time from the file that BUDGETS names, if there is one.
budget() {
  awk -v name="$1" '$1 == name { print $2 }' "${BUDGETS:-/dev/null}"
}

row() {
  printf '%-20s %-8s %6s %7s %7s\n' "$@"
}

duration() {
  printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}
