import type { Instance } from "../api/instances";

type Identity = Pick<Instance, "id" | "address" | "metadata" | "registeredBy">;

/**
 * Lists the names under which an instance may have loaded its configuration, most specific first.
 * The server names Spring, Apollo and Nacos clients `app@address`, and Consul's `consul@address`.
 */
function namesOf(service: string, { id, address, metadata, registeredBy }: Identity): string[] {
  const declared = metadata["muster.client"];
  if (declared !== undefined) return [declared];
  const addresses = [address, registeredBy?.address].filter((each) => each !== undefined);
  return [id, ...addresses.flatMap((each) => [`${service}@${each}`, `consul@${each}`, each])];
}

/** Finds each instance's configuration client. Instances on one host may have the same one. */
export function matchClients(
  service: string,
  instances: readonly Identity[],
  clients: Iterable<string>,
): Map<string, string> {
  const exact = new Set(clients);
  // Eureka changes the case of an application's name.
  const folded = new Map([...exact].map((name) => [name.toLowerCase(), name]));
  const matches = new Map<string, string>();
  for (const instance of instances) {
    const client = namesOf(service, instance)
      .map((name) => (exact.has(name) ? name : folded.get(name.toLowerCase())))
      .find((name) => name !== undefined);
    if (client !== undefined) matches.set(instance.id, client);
  }
  return matches;
}
