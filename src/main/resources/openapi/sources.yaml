# Git sources. ApiDescriptions explains the format.

SourceBody, GitSource, RepositoryBody, FurtherRepository:
  url: The repository, as `https://`, `http://`, `ssh://`, `git://` or `user@host:path`, without a password
  ref: The branch or tag to follow; the default `HEAD` is the repository's default branch
  folder: The folder of the repository to read; empty for all of it
  pin: The full id of a commit to stay at; empty for the newest commit of `ref`
  exclude: The files to leave out, as patterns of `.gitignore`; a sync leaves their items alone
  username: The HTTP user for `token`; `git` is sent if it is empty
  hostKeys: The SSH server's public keys, as `ssh-keyscan` prints them; required for SSH
  caCertificate: The PEM certificates to trust for HTTPS, instead of the JVM's

SourceBody, GitSource:
  into: The folder of the namespace that mirrors the files; empty for the whole namespace
  intervalSeconds: How often the leader asks for a new commit; 30 by default
  charset: The charsets of text files that are not valid UTF-8, each as a pattern of `.gitignore` and a name, such as `*.properties ISO-8859-1`; the last match decides, and it is kept if omitted
  repositories: Further repositories, highest precedence first
  labels: The branches and tags to serve as Spring labels, as patterns with `*`; a leading `!` leaves them out
  labelsMax: How many labels get a namespace; 100 by default
  overtaking: Whether a commit may be published before an earlier one, once their common applications have tried it; true for a new source, and kept if omitted
  rollout: The canary for the items that a commit changes; without it, all clients get a commit at once

RepositoryBody, FurtherRepository:
  name: The repository's name; its items are in the folder `@{name}`
  patterns: The applications that read it instead of the layer before it, such as `cart*` or `cart/prod`; empty to make it a layer

SourceBody, RepositoryBody:
  token: The HTTP password or access token; kept if omitted and the server is the same, removed if empty, and required again to read other files
  sshKey: The SSH private key, without a passphrase; kept if omitted, and required again to read other files

SourceBody:
  webhookSecret: The secret that signs push webhooks; kept if omitted, removed if empty

GitSource, FurtherRepository:
  hasCredential: Whether a token or an SSH key is stored

FurtherRepository:
  commit: This repository's last commit that reached all clients; absent before the first one

ServedLabel:
  label: The branch or tag
  namespace: The namespace that holds its items
  state: The state of that namespace's source
  fetched: The ID of the newest commit that a sync has accepted for it; absent before the first one

SourcePreview:
  commit: The id of the commit that was planned
  created: The items that the sync would create
  replaced: The items whose content or metadata it would change
  deleted: The items that it would delete
  unchanged: The number of items that equal their files
  opensRequest: Whether the commit would become a change request
  mayRestart: The applications that read a changed item and have opted in to restarts
  downDuringRestart: Those of them that have only one process with some profiles, and are down while Muster restarts it
  warnings: The files that would be skipped or do not parse, and what the sync would wait for

UnpublishedChange:
  state: One of `syncing`, `queued`, `in-review`, `rolling-out`, `blocked`, `failed`, `halted`, `aborted`, `rejected`, `overridden` and `rolled-back`
  commits: Its commits, oldest first
  items: The first 20 of its items that the caller may read
  itemCount: The number of its items
  request: The number of its change request
  reason: Why it does not go on by itself, or what its canary waits for
  overtakes: Items of the earlier changes that it is published before, if its applications try it

GitSource:
  followed: The full id of the commit that the parameter `commit` names, once a sync has found it
  changes: The first 200 changes that clients do not get, because they are under way, waiting or halted
  servedLabels: The branches and tags that have a namespace because of `labels`
  owner: The namespace whose source has created this one for a label; absent otherwise
  hasWebhookSecret: Whether a secret for push webhooks is stored
  state: One of `syncing`, `synced`, `in-review`, `rolling-out`, `halted`, `rejected`, `blocked` and `failed`
  commit: The last commit that reached all clients, from any of the repositories; absent before the first one
  proposed: A later commit that is in review, is being rolled out or was rejected
  request: The number of the change request of `proposed`
  error: Why the last sync failed or is waiting; absent if it succeeded
  warnings: The files of the last applied commit that were skipped or do not parse, and the labels that are not served or lack their newest commit; at most 20 of each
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
  harms: What the waiting commits would do, and what a sync can name in `allow`; absent if none waits for that
  since: When this failure first occurred

FileProblem:
  item: The name of the item or file
  detail: Why it cannot be published

DriftedItem:
  item: The item's name
  change: One of `added`, `modified` and `deleted`, compared with the commit

SyncTriggered:
  revision: The revision that recorded the trigger
