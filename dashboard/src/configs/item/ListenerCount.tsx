import { formatCount } from "../../ui/numbers";
import type { ItemId } from "../../api/items";
import { useListeners } from "./listeners";

/** Shows how many clients watch the item, if any do. */
export function ListenerCount({ id }: { id: ItemId }) {
  const total = useListeners(id, "count").data?.total ?? 0;
  return total > 0 && <p>{formatCount(total, "client is", "clients are")} watching this item.</p>;
}
