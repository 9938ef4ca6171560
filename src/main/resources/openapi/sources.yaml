# Git sources. ApiDescriptions explains the format.

SourceBody, GitSource:
  url: The repository, as `https://`, `http://`, `ssh://`, `git://` or `user@host:path`, without a password
  ref: The branch or tag to follow; the default `HEAD` is the repository's default branch
  folder: The folder of the repository to read; empty for all of it
  into: The folder of the namespace that mirrors the files; empty for the whole namespace
  intervalSeconds: How often the leader asks for a new commit; 30 by default
  username: The HTTP user for `token`; `git` is sent if it is empty
  hostKeys: The SSH server's public keys, as `ssh-keyscan` prints them; required for SSH
  caCertificate: The PEM certificates to trust for HTTPS, instead of the JVM's
  rollout: The canary for the items that a commit changes; without it, all clients get a commit at once

SourceBody:
  token: The HTTP password or access token; kept if omitted and the server is the same, removed if empty
  sshKey: The SSH private key, without a passphrase; kept if omitted and the server is the same
  webhookSecret: The secret that signs push webhooks; kept if omitted, removed if empty

GitSource:
  hasCredential: Whether a token or an SSH key is stored
  hasWebhookSecret: Whether a secret for push webhooks is stored
  state: One of `syncing`, `synced`, `in-review`, `rolling-out`, `halted`, `rejected`, `blocked` and `failed`
  commit: The last commit that reached all clients; absent before the first one
  proposed: A later commit that is in review, is being rolled out or was rejected
  request: The number of the change request of `proposed`
  error: Why the last sync failed or is blocked; absent if it succeeded
  warnings: The files of the last applied commit that were skipped or do not parse, at most 20
  driftCount: The number of items whose content differs from `commit`
  drift: The first 200 of those items, by name
  revision: The revision that last changed the settings

SourceCommit:
  id: The commit's full id
  author: The author's name and email address
  subject: The first paragraph of the commit message, shortened
  time: When it was committed

SourcePage:
  sources: The sources on this page, sorted by namespace

SourceSummary:
  url: The repository
  ref: The branch or tag that the namespace follows
  failure: Why the last sync failed; absent if it succeeded or only waits for a freeze or rollout

SourceError:
  message: What went wrong
  commit: The commit that could not be applied; absent if none could be read
  problems: The invalid files, at most 20
  since: When this failure first occurred

FileProblem:
  item: The name of the item or file
  detail: Why it cannot be published

DriftedItem:
  item: The item's name
  change: One of `added`, `modified` and `deleted`, compared with the commit

SyncTriggered:
  revision: The revision that recorded the trigger
