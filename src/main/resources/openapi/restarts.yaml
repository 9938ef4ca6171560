# Automatic restarts, and the use of a change. ApiDescriptions explains the format.

RestartConsent:
  run: 1 to 16 hexadecimal digits, chosen at random for each start of the process
  single: Whether the process may be restarted while no other one serves
  ready: The application's own readiness, regardless of a restart in progress
  holdsLocks: Whether it needs a restart and holds a lock, a permit or a leadership. It then restarts last
  startedWithCanary: Whether the configuration that it started on was a canary
  losesKeys: Whether a key that had a value from Muster at the start would have none after a restart
  exiting: Whether it has drained. It may exit only if the response to this request says `restart`

RestartDecision:
  restart: Whether the process should restart. If it is false, a draining process goes back into service
  quiet: True if the process may ask only once a minute, until its consent or its configuration changes; otherwise absent

RestartsChanged:
  changed: False if there was nothing to pause or to continue
  paused: Whether the namespace's restarts are now paused
  why: If continuing an application has changed nothing, what its restarts are doing or waiting for

RestartList:
  paused: "Why all restarts of the namespace are paused: `operator`, `restore` or `failover`; absent if they are not"
  applications: An entry for each application and set of profiles of which a process has opted in

ApplicationRestarts:
  name: The application's name
  profiles: The profiles that the processes request
  state: "`idle`, `running`, `waiting` for something that may end by itself, `paused`, `stopped` if a person must look, or `manual` if a person must restart the only process"
  hold: "The rule that holds the next restart: `successor`, `capacity`, `spare`, `consent`, `other-applications`, `failed-elsewhere`, `confirmation`, `rollout`, `freeze` or `pause`"
  restarting: The processes that are restarting, or whose successors have yet to pass
  left: The number of processes that wait for their turn
  updated: The number of processes that run what the restarts are for; absent while none are under way
  available: The number of processes that have served for 30 s; absent while no restarts are under way
  expected: The number of processes that should serve
  canContinue: Whether `continue` would have an effect
  why: What the restarts wait for, or why they have stopped

Adoption:
  state: "`applied` if every affected process is current and Muster's restarts have finished. Otherwise `pending`, `rejected` by a process, `stopped` if restarts have stopped or are paused, `needs-build` if a process has that status, `overridden` if every process has its own value for a changed key, `rolled-back`, or `unused` without any process. It also covers hidden processes"
  processes: The number of affected processes
  using: The number of those that are current
  pending: The first 10 of the others, worst first
  restarts: The unfinished restarts for this change or a later one
