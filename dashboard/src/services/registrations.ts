import { ApiProblem, call, get, type Schemas } from "../api/http";
import type { ServiceName } from "../api/instances";
import { INSTANCE } from "./api";
import { hasEditableChecks, type Check } from "./checks";

// A registration replaces the whole instance and takes no precondition, so both writes read first.

type InstancePath = ServiceName & { readonly id: string };

const read = (path: InstancePath) =>
  get(INSTANCE, { path, query: { consistency: "linearizable" } });

async function write(path: InstancePath, body: Schemas["InstanceBody"]): Promise<void> {
  await call("PUT", INSTANCE, { path, body: { ...body, ephemeral: false } });
}

/** Registers an instance that sends no heartbeats. Fails if its ID is in use. */
export async function registerPersistent(path: InstancePath, body: Schemas["InstanceBody"]) {
  const existing = await read(path).catch((problem: unknown) => {
    if (problem instanceof ApiProblem && problem.status === 404) return undefined;
    throw problem;
  });
  if (existing)
    throw new ApiProblem(
      412,
      "already-exists",
      `${path.service} already has an instance ${path.id}.`,
    );
  await write(path, body);
}

/** Adds or replaces one check, or removes it if `check` is undefined. The rest stays as it is. */
export async function saveCheck(path: InstancePath, checkId: string, check: Check | undefined) {
  const instance = await read(path);
  if (!hasEditableChecks(instance))
    throw new ApiProblem(
      412,
      "revision-conflict",
      `Another client has registered ${path.id} meanwhile.`,
    );
  const { address, port, ports, weight, zone, region, version, tags, metadata } = instance;
  const checks = (instance.checks ?? []).filter(({ id }) => id !== checkId);
  // By default, a new check would take a serving instance out of traffic until its first probe.
  const initial = instance.components[`check:${checkId}`]?.health ?? "passing";
  if (check) checks.push({ ...check, initial });
  await write(path, {
    address,
    port,
    ports,
    weight,
    zone,
    region,
    version,
    tags,
    metadata,
    checks,
  });
}
