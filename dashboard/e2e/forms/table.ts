import { generateKeyPairSync } from "node:crypto";
import { rootCertificates } from "node:tls";
import { expect } from "vitest";
import { CLICK, type Entries, type FormControls } from "./FormFiller";

/** A resource as the API returns it, or a part of one. */
export type Stored = Readonly<Record<string, unknown>>;

interface Form extends FormControls {
  /** The component's file, below `src`. */
  readonly file: string;
  readonly address: string;
  /** The fields that no entry changes. */
  readonly except?: RegExp;
}

/** Entries, what they change in the API, and how to take them back. */
export type Change = readonly [
  entries: Entries,
  stored: Stored,
  options?: {
    /** By default, each field gets its earlier value. */
    readonly undo?: Entries;
    /** The changes that depend on this one. */
    readonly nested?: readonly Change[];
  },
];

/** A form that edits a resource. */
export interface Editor extends Form {
  readonly resource: string;
  /** The body of the PUT that creates the resource, if it has to be created. */
  readonly initial?: unknown;
  /** Selects the settings from a resource that has a state too. */
  readonly settings?: (resource: Stored) => Stored;
  readonly changes: readonly Change[];
}

/** A form that creates a resource. */
export interface Creator extends Form {
  /** Entries, the resource that they create, and what it has. */
  readonly creations: readonly (readonly [entries: Entries, resource: string, stored: Stored])[];
}

/** The port of the test's server, which every address in this table leads to. It answers 404. */
export interface Peer {
  readonly port: number;
}

const SHOP = "namespaces/shop";
const CERTIFICATE = rootCertificates[0] ?? "";
const COMMIT = "a".repeat(40);

function without(resource: unknown, ...keys: string[]): Stored {
  return Object.fromEntries(Object.entries(resource ?? {}).filter(([key]) => !keys.includes(key)));
}

function sshFields(port: number): Entries {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  const raw = publicKey.export({ type: "spki", format: "der" }).subarray(-32);
  const blob = Buffer.concat([Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20"), raw]);
  return {
    "Repository URL": `ssh://git@127.0.0.1:${port}/a.git`,
    "SSH private key": privateKey.export({ type: "pkcs8", format: "pem" }),
    "Host keys": `[127.0.0.1]:${port} ssh-ed25519 ${blob.toString("base64")}`,
  };
}

function ticking(...labels: string[]): Entries {
  return Object.fromEntries(labels.map((label) => [label, true]));
}

// prettier-ignore
export const editors = ({ port }: Peer): readonly Editor[] => [
  {
    file: "services/SettingsTab.tsx",
    address: "/ns/shop/services/cart?tab=settings",
    submit: "Save",
    resource: `${SHOP}/services/cart`,
    changes: [
      [{ Owner: "team-cart" }, { owner: "team-cart" }],
      [{ Description: "Carts" }, { description: "Carts" }],
      [{ Metadata: "tier=1" }, { metadata: { tier: "1" } }],
      [{ "Protection threshold (%)": "100" }, { protectionThreshold: 1 }],
      [{ "Maximum protection time (minutes)": "2" }, { protectionMaxSeconds: 120 }],
      [{ "Fail over below (instances)": "0" }, { failoverBelow: 0 }],
    ],
  },
  {
    file: "services/Weights.tsx",
    address: "/ns/shop/services/till?tab=weights",
    submit: "Save",
    resource: `${SHOP}/services/till`,
    changes: [
      [{ "Add selector": CLICK, "Selector 1": "version=1" }, { weights: [{ where: "version=1", weight: 1 }] }, {
        undo: { "Remove selector 1": CLICK },
        nested: [
          [{ "Selector 1": "zone=a" }, { weights: [{ where: "zone=a", weight: 1 }] }],
          [{ "Weight 1": "0" }, { weights: [{ where: "version=1", weight: 0 }] }],
        ],
      }],
    ],
  },
  {
    file: "services/CheckDialog.tsx",
    address: "/ns/shop/services/db?instance=db-1",
    opener: "Edit up",
    submit: "Save",
    resource: `${SHOP}/services/db/instances/db-1`,
    initial: { address: "127.0.0.1", port, ephemeral: false, checks: [{ id: "up", type: "tcp" }] },
    settings: ({ checks }) => without((checks as unknown[])[0], "initial"),
    changes: [
      [{ "Checked port": `${port}` }, { port }],
      [{ "Interval (s)": "20" }, { intervalSeconds: 20 }],
      [{ "Timeout (ms)": "500" }, { timeoutMillis: 500 }],
      [{ "Health check": "grpc" }, { type: "grpc" }, {
        nested: [[{ "gRPC service": "db" }, { service: "db" }]],
      }],
      [{ "Health check": "http" }, { type: "http" }, {
        nested: [
          [{ Path: "/up" }, { path: "/up" }],
          [{ "Use HTTPS": true }, { scheme: "https" }],
        ],
      }],
    ],
  },
  {
    file: "configs/namespaces/NamespaceForm.tsx",
    address: "/namespaces",
    opener: "Edit mall",
    submit: "Save",
    resource: "namespaces/mall",
    initial: {},
    changes: [
      [{ Description: "Mall" }, { description: "Mall" }],
      [{ "Application-named layers": false }, { appNamedLayers: false }],
      [{ "Maximum releases per item": "5" }, { history: { releasesMax: 5 } }],
      [{ "Old release retention (days)": "6" }, { history: { days: 6 } }],
      [{ "Deleted item retention (days)": "7" }, { history: { deletedDays: 7 } }],
      [{ "Required approvals": "2" }, { approvals: 2 }],
      [{ "Bake time": "10m" }, { rollout: { bake: "10m" } }],
      [{ "Canary steps": "10:5m,100" }, { rollout: { steps: "10:5m,100" } }, {
        nested: [
          [{ "Require the canary": true }, { requireCanary: true }],
          [{ "Ignore failed and slow requests": true }, { rollout: { requests: "ignore" } }],
          [
            { "Prometheus URL": `http://127.0.0.1:${port}`, "Metric query": "up", "Highest passing value": "2" },
            { rollout: { metric: { url: `http://127.0.0.1:${port}`, query: "up", max: 2 } } },
          ],
        ],
      }],
      [
        { "Add freeze window": CLICK, "From 1": "2090-01-01T10:00", "Until 1": "2090-01-02T10:00", "Reason 1": "sale" },
        { freezes: [{ from: sameTime("2090-01-01T10:00"), until: sameTime("2090-01-02T10:00"), reason: "sale" }] },
        { undo: { "Remove freeze window 1": CLICK } },
      ],
    ],
  },
  {
    file: "configs/item/MetadataForm.tsx",
    address: "/ns/shop/configs/cart.yaml?tab=details",
    submit: "Save",
    resource: `${SHOP}/metadata/cart.yaml`,
    settings: ({ owner, description, labels }) => ({ owner, description, labels }),
    changes: [
      [{ Owner: "team-cart" }, { owner: "team-cart" }],
      [{ Description: "Carts" }, { description: "Carts" }],
      [{ Labels: "tier=1" }, { labels: { tier: "1" } }],
    ],
  },
  {
    file: "sources/SourceForm.tsx",
    address: "/ns/git/source",
    opener: "Edit",
    submit: "Save and sync",
    resource: "namespaces/git/source",
    initial: { url: `https://127.0.0.1:${port}/a.git` },
    settings: (source) => without(source, "state", "error", "warnings"),
    changes: [
      [{ Username: "ci" }, { username: "ci" }],
      [{ "Access token": "hunter2" }, { hasCredential: true }, { undo: ticking("Remove the stored token") }],
      [{ "CA certificate": CERTIFICATE }, { caCertificate: CERTIFICATE }],
      [sshFields(port), { url: `ssh://git@127.0.0.1:${port}/a.git`, hasCredential: true, hostKeys: expect.stringContaining("ssh-ed25519") }, {
        undo: { "Repository URL": `https://127.0.0.1:${port}/a.git` },
      }],
      [{ "Branch or tag": "live" }, { ref: "live" }],
      [{ "Pinned commit": COMMIT }, { pin: COMMIT }],
      [{ "Repository folder": "config" }, { folder: "config" }],
      [{ "Excluded files": "*.md" }, { exclude: ["*.md"] }],
      [{ "Namespace folder": "git" }, { into: "git" }],
      [{ Charsets: "*.txt GBK" }, { charset: ["*.txt GBK"] }],
      [{ "Spring labels": "release/*" }, { labels: ["release/*"] }, {
        nested: [[{ "Maximum number of labels": "5" }, { labelsMax: 5 }]],
      }],
      [{ "Polling interval in seconds": "60" }, { intervalSeconds: 60 }],
      [{ "Webhook secret": "hunter2" }, { hasWebhookSecret: true }, { undo: ticking("Remove the stored secret") }],
      [{ "Canary steps": "10:5m,100" }, { rollout: { steps: "10:5m,100" } }, {
        nested: [
          [{ "Canary clients": "zone=a" }, { rollout: { where: "zone=a" } }],
          [{ "Tolerated failures": "2" }, { rollout: { failures: 2 } }],
          [{ "Service that must stay healthy": "cart" }, { rollout: { service: "cart" } }],
        ],
      }],
      [{ "Let a commit that has been tried overtake earlier ones": false }, { overtaking: false }],
      [
        { "Add a repository": CLICK, "Repository 2: Name": "base", "Repository 2: Repository URL": `https://127.0.0.1:${port}/b.git` },
        { repositories: [{ name: "base", url: `https://127.0.0.1:${port}/b.git` }] },
        {
          undo: { "Remove repository 2": CLICK },
          nested: [
            [{ "Repository 2: Access token": "hunter2" }, { repositories: [{ hasCredential: true }] }, {
              undo: ticking("Repository 2: Remove the stored token"),
            }],
            [
              {
                "Repository 2: Applications": "pay*",
                "Repository 2: Username": "ci",
                "Repository 2: CA certificate": CERTIFICATE,
                "Repository 2: Branch or tag": "live",
                "Repository 2: Pinned commit": COMMIT,
                "Repository 2: Repository folder": "config",
                "Repository 2: Excluded files": "*.md",
              },
              { repositories: [{ patterns: ["pay*"], username: "ci", caCertificate: CERTIFICATE, ref: "live", pin: COMMIT, folder: "config", exclude: ["*.md"] }] },
            ],
          ],
        },
      ],
    ],
  },
  {
    file: "webhooks/WebhookForm.tsx",
    address: "/ns/hooks/webhooks",
    opener: "Edit ci",
    submit: "Save",
    resource: "namespaces/hooks/webhooks/ci",
    initial: { url: `http://127.0.0.1:${port}/a` },
    changes: [
      [{ URL: `http://127.0.0.1:${port}/b` }, { url: `http://127.0.0.1:${port}/b` }],
      [ticking("Send Slack-compatible messages"), { format: "slack" }, {
        undo: { "Send Slack-compatible messages": false, URL: `http://127.0.0.1:${port}/a` },
      }],
      [
        ticking("Publications and deletions", "Change requests and reviews", "Rollouts that halt or are aborted", "Git syncs that fail or recover", "Services that are down or recover"),
        { events: ["config.*", "review.*", "rollout.*", "source.*", "service.*"] },
      ],
      [{ "Signing secret": `whsec_${Buffer.alloc(32, 1).toString("base64")}` }, { signed: true }, { undo: ticking("Stop signing") }],
    ],
  },
  {
    file: "access/RoleForm.tsx",
    address: "/access?tab=roles",
    opener: "Edit clerk",
    submit: "Save",
    resource: "access/roles/clerk",
    initial: { grants: [{ verbs: ["read"], on: "/namespaces/shop" }] },
    settings: (role) => without(role, "warnings"),
    changes: [
      [{ Description: "Clerks" }, { description: "Clerks" }],
      [{ "Bound identities": "group:clerks" }, { holders: ["group:clerks"] }],
      [{ Resource: "/namespaces/git" }, { grants: [{ verbs: ["read"], on: "/namespaces/git" }] }],
      [{ write: true, read: false }, { grants: [{ verbs: ["write"] }] }],
      [
        ticking("reveal", "publish", "approve", "register", "lock", "admin"),
        { grants: [{ verbs: expect.arrayContaining(["read", "reveal", "publish", "approve", "register", "lock", "admin"]) as unknown }] },
      ],
    ],
  },
  {
    file: "access/UserForm.tsx",
    address: "/access?tab=users",
    opener: "Edit jane",
    submit: "Save",
    resource: "access/users/jane",
    initial: { roles: ["reader"] },
    // There is a checkbox for each role, and a reset is no setting.
    except: /^([a-z-]+|Reset password)$/,
    changes: [
      [{ admin: true, reader: false }, { roles: ["admin"] }],
      [{ Disabled: true }, { disabled: true }],
    ],
  },
  {
    file: "coordination/SyncSettings.tsx",
    address: "/ns/shop/coordination/semaphores/pool",
    opener: "Settings",
    submit: "Save",
    resource: `${SHOP}/semaphores/pool`,
    initial: { permits: 1 },
    settings: ({ permits, lockDelaySeconds }) => ({ permits, lockDelaySeconds }),
    changes: [
      [{ Permits: "3" }, { permits: 3 }],
      [{ "Lock delay (seconds)": "7" }, { lockDelaySeconds: 7 }],
    ],
  },
  {
    file: "cluster/SetBudget.tsx",
    address: "/cluster",
    opener: "Change",
    submit: "Save",
    resource: "cluster/settings",
    changes: [[{ Budget: "512", Unit: "MiB" }, { dataBudgetBytes: 512 * 2 ** 20 }]],
  },
];

// prettier-ignore
export const creators = ({ port }: Peer): readonly Creator[] => [
  {
    file: "services/RegisterInstance.tsx",
    address: "/ns/shop/services",
    opener: "Register instance",
    submit: "Register",
    creations: [
      [
        { Service: "cache", "Instance ID": "a", Address: "127.0.0.1", Port: `${port}`, "Checked port": `${port}`, "Interval (s)": "20", "Timeout (ms)": "500" },
        `${SHOP}/services/cache/instances/a`,
        { address: "127.0.0.1", port, checks: [{ type: "tcp", port, intervalSeconds: 20, timeoutMillis: 500 }] },
      ],
      [
        { Service: "cache", "Instance ID": "b", Address: "127.0.0.1", Port: `${port}`, "Health check": "" },
        `${SHOP}/services/cache/instances/b`,
        { components: {} },
      ],
    ],
  },
  {
    file: "services/BeginMaintenance.tsx",
    address: "/ns/shop/services?tab=hosts",
    opener: "Start maintenance",
    submit: "Start",
    creations: [
      [{ Address: "127.0.0.9", Reason: "new disk" }, "hosts", { hosts: [{ address: "127.0.0.9", reason: "new disk" }] }],
    ],
  },
  {
    file: "migration/BridgeForm.tsx",
    address: "/ns/bridged/migration",
    opener: "Create bridge",
    submit: "Create",
    creations: [
      [{ URL: `http://127.0.0.1:${port}` }, "namespaces/bridged/bridges/eureka", { type: "eureka", direction: "both", services: ["*"], hasCredential: false }],
      [
        { Registry: "consul", URL: `https://127.0.0.1:${port}`, "CA certificate": CERTIFICATE, Name: "old", Credential: "hunter2", "Copy instances": "import", Services: "cart, pay*", Datacenter: "eu", "Follow configuration": true, "Key prefixes": "web/" },
        "namespaces/bridged/bridges/old",
        { type: "consul", url: `https://127.0.0.1:${port}`, caCertificate: CERTIFICATE, hasCredential: true, direction: "import", services: ["cart", "pay*"], datacenter: "eu", config: { prefixes: ["web/"] } },
      ],
      [
        { Registry: "nacos", URL: `http://127.0.0.1:${port}/nacos`, "Remote namespace": "prod", Group: "WEB" },
        "namespaces/bridged/bridges/nacos",
        { remoteNamespace: "prod", group: "WEB" },
      ],
      [
        { Registry: "kubernetes", URL: `https://127.0.0.1:${port}`, Credential: "hunter2", "Remote namespace": "shop", "Label selector": "team=shop", ...ticking("Write ConfigMaps", "Write Secrets"), Applications: "cart" },
        "namespaces/bridged/bridges/kubernetes",
        { labelSelector: "team=shop", configMaps: true, secrets: true, applications: ["cart"] },
      ],
    ],
  },
  {
    file: "migration/BridgeForm.tsx",
    address: "/ns/standby/regions",
    opener: "Connect region",
    submit: "Create",
    // The form above has these.
    except: /^(Registry|Name|Copy instances|Services|Key prefixes|Remote namespace|Credential)$/,
    creations: [
      [
        { URL: `http://127.0.0.1:${port}`, ...ticking("Follow configuration", "Follow roles, tokens and credentials") },
        "namespaces/standby/bridges/muster",
        { type: "muster", config: { access: true } },
      ],
    ],
  },
  {
    file: "tree/CreateNode.tsx",
    address: "/tree",
    opener: "Create child",
    submit: "Create",
    creations: [
      [{ Name: "plain" }, "tree/plain?stat=true", { kind: "persistent", bytes: 0 }],
      [
        { Name: "jobs/j", "Sequential (append a sequence number)": true, Data: "run", Type: "ttl", "TTL (seconds)": "900" },
        "tree/jobs/j0000000000?stat=true",
        { kind: "ttl", bytes: 3, ttlSeconds: 900 },
      ],
    ],
  },
  {
    file: "coordination/CreatePrimitive.tsx",
    address: "/ns/shop/coordination/counters",
    opener: "New counter",
    submit: "Create",
    creations: [[{ Name: "orders", Value: "7" }, `${SHOP}/counters/orders`, { value: 7 }]],
  },
  {
    file: "coordination/CreatePrimitive.tsx",
    address: "/ns/shop/coordination/semaphores",
    opener: "New semaphore",
    submit: "Create",
    creations: [[{ Name: "lanes", Permits: "4" }, `${SHOP}/semaphores/lanes`, { permits: 4 }]],
  },
  {
    file: "applications/TeamAccess.tsx",
    address: "/ns/shop/applications/cart",
    opener: "Give a team access",
    submit: "Create role",
    creations: [
      [
        { Role: "callers", "Services that it calls": "pay", "Single sign-on group": "devs", "Reveal its secrets": true },
        "access/roles/callers",
        { holders: ["group:devs"], grants: expect.arrayContaining([granting("read", "services/pay"), granting("reveal", "configs/cart.yaml")]) },
      ],
      [
        { Role: "browsers", "Discover all services": true },
        "access/roles/browsers",
        { holders: [], grants: expect.arrayContaining([granting("read", "services")]) },
      ],
    ],
  },
  {
    file: "access/NewToken.tsx",
    address: "/access?tab=tokens",
    opener: "New token",
    submit: "Create",
    // There is a checkbox for each role.
    except: /^[a-z-]+$/,
    creations: [
      [
        { Name: "ci", reader: true, "Expires after": "1" },
        "access/tokens",
        { tokens: expect.arrayContaining([expect.objectContaining({ name: "ci", roles: ["reader"], expires: withinDays(1) })]) },
      ],
    ],
  },
];

function sameTime(local: string): unknown {
  return expect.toSatisfy((time: string) => Date.parse(time) === Date.parse(local));
}

function withinDays(days: number): unknown {
  return expect.toSatisfy((time: string) => Date.parse(time) <= Date.now() + days * 86_400_000);
}

function granting(verb: string, path: string): unknown {
  return expect.objectContaining({
    verbs: expect.arrayContaining([verb]) as unknown,
    on: `/${SHOP}/${path}`,
  });
}

/** The forms that have no settings to compare: their fields are the arguments of one action. */
export const ACTIONS: readonly string[] = [
  "access/AccessCheck.tsx",
  "access/ChangePassword.tsx",
  "applications/RestartDialog.tsx",
  "applications/values/AddColumn.tsx",
  "applications/values/AddProperty.tsx",
  "applications/values/PropertyDialog.tsx",
  "cluster/MemberDialogs.tsx",
  "configs/NewItem.tsx",
  "configs/item/ReplaceSecret.tsx",
  "configs/item/SchemaDialog.tsx",
  "configs/requests/RequestActions.tsx",
  "configs/requests/ReviewForm.tsx",
  "coordination/CounterPage.tsx",
  "migration/BridgeTable.tsx",
  "sessions/EndSession.tsx",
  "shell/SignIn.tsx",
  "tree/DataEditor.tsx",
  "ui/ConfirmByName.tsx",
  "ui/plan/PlanModal.tsx",
];
