// NodeClientIT starts the server and sets the environment.
const assert = require("node:assert/strict");
const { mkdtempSync } = require("node:fs");
const { NacosConfigClient, NacosNamingClient } = require("nacos");

const address = process.env.MUSTER_ADDRESS;
const login = { username: "app", password: process.env.MUSTER_TOKEN };
const logger = { debug() {}, info() {}, warn: console.warn, error: console.error };

/** Resolves with the first value of a subscription that the predicate accepts. */
function awaitValue(client, key, accepts) {
  return new Promise((resolve) => client.subscribe(key, (value) => accepts(value) && resolve(value)));
}

function configClient(options) {
  return new NacosConfigClient({ serverAddr: address, cacheDir: mkdtempSync("cache-"), ...login, ...options });
}

async function publishesToANewNamespace() {
  const client = configClient({ namespace: "dev", ...JSON.parse(`{${process.env.MUSTER_TUNING}}`) });
  const key = { dataId: "shop.yml", group: "pay" };
  assert.equal(await client.getConfig(key.dataId, key.group), null);
  await client.publishSingle(key.dataId, key.group, "name: 茶");
  assert.equal(await client.getConfig(key.dataId, key.group), "name: 茶");

  await awaitValue(client, key, (content) => content === "name: 茶");
  const changed = awaitValue(client, key, (content) => content !== "name: 茶");
  await client.publishSingle(key.dataId, key.group, "name: @name@");
  assert.equal(await changed, "name: @name@");

  await client.remove(key.dataId, key.group);
  assert.equal(await client.getConfig(key.dataId, key.group), null);
}

async function registersAndDiscovers() {
  const client = new NacosNamingClient({ serverList: address, namespace: "test", logger, ...login });
  await client.ready();
  const instance = { ip: "127.0.0.1", port: 3000, weight: 2.5, clusterName: "east", metadata: { zone: "a" } };
  await client.registerInstance("cart", instance);
  const hosts = await client.getAllInstances("cart");
  assert.deepEqual(
    hosts.map(({ ip, port, weight, clusterName, metadata }) => ({ ip, port, weight, clusterName, metadata })),
    [instance],
  );

  // The client ignores an empty list, so another instance takes the place of this one.
  const east = { serviceName: "cart", clusters: "east" };
  const replaced = awaitValue(client, east, (current) => current.map(({ port }) => port).join() === "3001");
  await client.registerInstance("cart", { ...instance, port: 3001 });
  await client.deregisterInstance("cart", instance);
  await replaced;
}

// Exits explicitly, because the clients leave timers and long polls behind. A rejection exits with 1.
process.exitCode = 1;
publishesToANewNamespace()
  .then(registersAndDiscovers)
  .then(() => process.exit(0));
