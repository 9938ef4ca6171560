# The applications that a plan affects. ApiDescriptions explains the format.

ApplicationChange:
  name: The application's name; `application` stands for any application without items of its own
  profiles: The profiles with which the application sees this change; `default` is a client without one
  labels: The client labels that lead to this change; empty for clients that no variant treats differently
  keyCount: The number of keys whose effective value changes
  keys: The changed keys, without list entries that an insertion or a removal has only moved; fewer than `keyCount` if a limit is reached
  secrets: The changed secret items that the application reads. Their values are never listed, and their keys only if they are env files that the caller may reveal
  withheld: The unchanged secrets that the application reads. The comparison leaves them out, so they may override any of the `keys`; absent if there are none
  problem: Why the application's configuration would fail to load; absent if it loads
  instanceCount: The number of registered instances of the service with this name that the labels select, without those that are known to run other profiles
  instances: The first of these instances
  mayRestart: Whether a process with these profiles has opted in to restarts. Muster restarts it if it cannot apply the change while it runs
  downDuringRestart: Whether that process is the only one with its profiles, so that a restart takes the application down; absent otherwise

ValueChange:
  key: The property's key
  before: The resolved value before the change, or `********` if it depends on a secret; absent if the key is added
  after: The resolved value after the change, masked in the same way; absent if the key is removed

AffectedInstance:
  id: The instance's id
  address: The instance's address
  port: The instance's main port
  health: The instance's health
