# Authentication, roles and the audit log.
# ApiDescriptions explains the format.

AccessDecision:
  allowed: Whether the caller has the permission
  why: The reason for the decision

CallerInfo:
  name: The caller's name
  kind: "How the caller authenticated: `token`, `user`, `certificate`, `single-sign-on`, `sasl` or `service-account`; `anyone` without authentication"
  roles: The names of the caller's roles
  lets: "This node's authentication mode: `tokens` (required), `this-machine` (off, loopback only) or `everybody` (off)"
  grants: The grants of all the caller's roles
  checksAllow: "The address ranges that this node lets health checks reach, or `this-machine`. Empty if checks are off; absent unless the caller may register instances"

GrantInfo, RoleGrant:
  verbs: "The permissions: `read`, `reveal`, `write`, `publish`, `approve`, `register`, `lock` or `admin`"
  on: The API path, without `/api/v1`, that the grant covers with everything below it; a segment ending in `*` matches by prefix

RoleBody, RoleInfo:
  description: A free-text description of the role
  grants: The permissions that the role gives
  holders: The external identities that have the role, such as `dns:payment.shop` or `group:shop-devs`; tokens and users list their own roles

RoleInfo:
  name: The role's name
  builtIn: Whether the role is built in and cannot be changed
  revision: The revision that last modified the role; 0 for a built-in role
  warnings: The grants that can never match a resource, each with the reason

RoleList:
  roles: All roles, including the built-in ones

SignIn:
  token: An API token, instead of `name` and `password`
  name: The user's name
  password: The user's password

PasswordBody:
  old: The current password
  password: The new password, 12 to 128 characters

TokenBody, TokenInfo, NewToken:
  name: The token's name, to which its writes are attributed

TokenBody, TokenInfo:
  roles: The names of the token's roles

TokenBody:
  expiresInSeconds: The token's lifetime in seconds; without it, the token never expires

TokenInfo:
  revision: The revision that last changed the token, for `If-Match`
  created: When the token was created (RFC 3339)
  expires: When the token expires (RFC 3339); absent if it never does
  lastUsed: When the token was last used (RFC 3339), accurate to an hour; absent if no use is recorded

TokenInfo, UserInfo:
  createdBy: The creator's name; empty if the creator was not authenticated

NewToken:
  token: The bearer token, which only this response contains
  revision: The revision that created the token

TokenPage:
  tokens: The tokens on this page, without their secrets

UserBody:
  roles: The complete list of the user's roles
  disabled: Blocks sign-in; keeps its value if omitted
  password: The new password, 12 to 128 characters; if omitted, an existing user keeps theirs and a new user gets a generated one
  drawPassword: Generates a new password and returns it in the response

UserInfo, WrittenUser:
  name: The user's name

UserInfo:
  roles: The names of the user's roles
  disabled: Whether sign-in is blocked
  created: When the user was created (RFC 3339)
  lastSignIn: When the user last signed in (RFC 3339); absent if never
  revision: The revision that last modified the user, which includes signing in

WrittenUser:
  password: The generated password, which only this response contains; absent if none was generated
  revision: The user's revision after the write

UserPage:
  users: The users on this page

AuditEvent:
  id: The event's unique id
  atMillis: When the event happened, in Unix milliseconds
  revision: The revision that made the change and recorded the event
  action: The action, for example `lock.force-release`
  subject: The target resource, relative to `/api/v1/`
  author: The author of the action; may be empty
  message: The reason given by the caller; may be empty
  from: The caller's address

AuditEvent, AuditRecord:
  facts: Details that depend on the action, such as a token's `roles`

AuditEventPage:
  records: "The replicated events on this page: forced operations and access changes"

AuditPage:
  records: The records on this page, newest first; a page before the last may be empty

AuditRecord:
  at: When the node wrote the record (RFC 3339)
  kind: How the caller authenticated; absent if it did not
  items: The items that the action has changed or revealed, relative to `/api/v1/`. A long list continues in further records, which the fact `part` numbers
  outcome: "The result: `refused` means not authenticated or not permitted, and `unknown` that the request may have committed, wholly or in part"

CheckedJournal:
  node: The node's name
  first: The number of the oldest record; 0 if the log is empty
  last: The number of the newest record
  intact: Whether the node's audit log has neither a fault nor gaps
  fault: How the log was modified or damaged; absent if its hash chain is unbroken
  gaps: "The newest 100 records that say that others are or may be missing: `audit.gap` after an unclean stop, and `audit.lose`"

CheckedJournals:
  nodes: The result for each node that responded
