import { useInstances, type ServiceName } from "../api/instances";
import { servingIds } from "./traffic";

/** Returns the IDs of the instances that take a service's calls, or undefined while unknown. */
export function useServingIds(name: ServiceName): readonly string[] | undefined {
  const list = useInstances(name, "", "all").data;
  return list && servingIds(list.instances);
}
