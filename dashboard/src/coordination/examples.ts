import type { PrimitiveKind } from "./kinds";

/** Returns the curl arguments for a JSON body. */
function json(body: string): string {
  return `-H 'Content-Type: application/json' -d '${body}'`;
}

/** Returns shell commands that open a session and send a PUT with it. */
function putWithSession(command: string): string {
  return [
    `opened=$(curl -s -X POST $api/sessions ${json('{"ttlSeconds": 300, "owner": "me"}')})`,
    `session=$(echo "$opened" | sed 's/.*"id":"\\([^"]*\\)".*/\\1/')`,
    `secret=$(echo "$opened" | sed 's/.*"secret":"\\([^"]*\\)".*/\\1/')`,
    `curl -X PUT ${command} -H "Muster-Session-Secret: $secret"`,
  ].join("; ");
}

/**
 * The description and example command for each kind's empty state. `$ns` is the namespace's API
 * URL.
 */
export const EXAMPLES: Readonly<
  Record<PrimitiveKind, { readonly description: string; readonly curl: string }>
> = {
  locks: {
    description: "A lock gives one session at a time exclusive access. It is created on first use.",
    curl: putWithSession("$ns/locks/orders/claims/$session"),
  },
  elections: {
    description:
      "An election chooses one leader. The next candidate takes over when the leader resigns or its session ends.",
    curl: putWithSession(
      `"$ns/elections/scheduler/candidates/$session?stay=true" ${json('{"address": "10.0.0.7:8080"}')}`,
    ),
  },
  semaphores: {
    description: "A semaphore limits concurrent access to a fixed number of permits.",
    curl: `curl -X PUT $ns/semaphores/pool ${json('{"permits": 3}')}`,
  },
  counters: {
    description: "A counter is a 64-bit integer that clients update atomically.",
    curl: `curl -X POST $ns/counters/orders ${json('{"add": 5}')}`,
  },
  queues: {
    description: "A queue delivers each item to one consumer at a time.",
    curl: `curl -X POST $ns/queues/mails/items ${json('{"to": "ann"}')}`,
  },
  groups: {
    description: "A group tracks its live members and their data.",
    curl: putWithSession(
      `$ns/groups/workers/members/w1 ${json(`{"session": "'$session'", "data": {}}`)}`,
    ),
  },
  barriers: {
    description: "A barrier blocks clients until it is lifted.",
    curl: "curl -X PUT $ns/barriers/migration",
  },
  "double-barriers": {
    description: "A double barrier makes a fixed number of clients start and finish together.",
    curl: putWithSession(
      `$ns/double-barriers/load-test/members/$session ${json('{"members": 2}')}`,
    ),
  },
};
