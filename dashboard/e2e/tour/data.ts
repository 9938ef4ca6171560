import type { Muster } from "../muster";

export const NAMESPACE = "market";

/** Calls the API as an administrator, with a path below `/api/v1/`. */
export type Api = (...call: Parameters<Muster["call"]>) => ReturnType<Muster["call"]>;

/**
 * Creates something for every page to show, and the role `market-cart` of the team that owns the
 * application `cart`.
 *
 * @param receiver the URL of the webhook
 */
export async function populate(api: Api, receiver: string): Promise<void> {
  const market: Api = (method, path, ...rest) =>
    api(method, `namespaces/${NAMESPACE}${path}`, ...rest);
  await market("PUT", "");
  await market("PUT", "/webhooks/chat", { url: receiver });
  await createConfigs(market);
  await createCoordination(api, market);
  for (const number of [1, 2]) {
    const instance = { address: `10.0.0.${number}`, port: 80, zone: "a", version: `${number}.0` };
    await market("PUT", `/services/cart/instances/cart-${number}`, {
      ...instance,
      ephemeral: false,
    });
  }
  // The tour opens the tree's first node.
  await api("PUT", "tree/archive", "nightly");

  const grant = (path: string, ...verbs: string[]) => ({
    verbs,
    on: `/namespaces/${NAMESPACE}/${path}`,
  });
  const grants = [
    ...["cart.yaml", "cart", "cart-*", "cart+*"].map((item) =>
      grant(`configs/${item}`, "read", "publish", "approve"),
    ),
    ...["application.*", "application-*", "application+*"].map((item) =>
      grant(`configs/${item}`, "read"),
    ),
    grant("services/cart", "read", "register", "write"),
  ];
  await api("PUT", "access/roles/market-cart", { grants });
}

/** Creates an item with a history and a canary, a change request, a secret and a deleted item. */
async function createConfigs(market: Api): Promise<void> {
  await market("PUT", "/configs/application.yaml", "timeout: 5\n");
  await market("PUT", "/configs/cart.yaml", "pool: 1\n");
  await market("PUT", "/configs/cart.yaml", "pool: 2\n");
  await market("PUT", "/configs/cart/keys.yaml?secret=true", "key: hunter2\n");
  await market("PUT", "/configs/cart/old.txt", "old\n");
  await market("DELETE", "/configs/cart/old.txt");
  await market("GET", "/effective/cart", undefined, { "Muster-Client": "cart-1" });
  await market("PUT", "/rollouts/cart.yaml?clients=cart-1", "pool: 3\n");
  const changes = [{ item: "cart-prod.yaml", content: "cache: 100\n" }];
  await market("POST", "/change-requests", { changes });
}

async function createCoordination(api: Api, market: Api): Promise<void> {
  const opened = await api("POST", "sessions", { owner: "billing", ttlSeconds: 3_600 });
  const session = String(opened.id);
  const put = (path: string, body?: unknown) =>
    market("PUT", path, body, { "Muster-Session-Secret": String(opened.secret) });
  await put(`/locks/orders/claims/${session}`, { note: "nightly run" });
  await put(`/elections/scheduler/candidates/${session}?stay=true`, { address: "10.0.0.7:80" });
  await market("PUT", "/semaphores/pool", { permits: 3 });
  await put(`/semaphores/pool/claims/${session}`, { permits: 2 });
  await market("POST", "/counters/invoices", { add: 5 });
  await market("POST", "/queues/mails/items", { to: "ann" });
  await put("/groups/workers/members/w1", { session, data: { shard: 1 } });
  await market("PUT", "/barriers/migration");
  await put(`/double-barriers/load-test/members/${session}`, { members: 2 });
}
