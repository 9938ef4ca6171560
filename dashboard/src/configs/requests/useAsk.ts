import { useNavigate } from "react-router";
import { requestAddress } from "../../ui/addresses";
import { notify } from "../../ui/notices";
import { getBytes } from "../../api/http";
import { itemPath, type ItemId, type Metadata, type Release } from "../item/api";
import { useRequestWrites, type ProposedChange } from "./api";

/** The placeholder number of a request that does not exist yet. */
export const NEW_REQUEST = 0;

/** Returns a function that adds a change to a new or open request and navigates to that request. */
export function useProposeChange({ namespace, name }: ItemId) {
  const { create, add } = useRequestWrites(namespace);
  const navigate = useNavigate();
  return async (change: Omit<ProposedChange, "item">, message: string, into = NEW_REQUEST): Promise<void> => {
    const proposed = { item: name, ...change };
    const number = await (into === NEW_REQUEST ? create(proposed, message) : add(into, proposed, message));
    notify(`Added ${name} to change request ${number}`);
    await navigate(requestAddress(namespace, number));
  };
}

/** Like {@link useProposeChange}, with the content of a release: for rollbacks and metadata changes. */
export function useProposeRelease(id: ItemId) {
  const propose = useProposeChange(id);
  return async (
    release: Release,
    { owner, description, labels }: Metadata,
    base: number,
    message: string,
  ): Promise<void> => {
    const { data } = await getBytes(itemPath("configs", id), { query: { release: release.release } });
    const contentBase64 = btoa(Array.from(data, (byte) => String.fromCharCode(byte)).join(""));
    const { contentType, secret } = release;
    await propose({ base, contentType, contentBase64, secret, owner, description, labels }, message);
  };
}
