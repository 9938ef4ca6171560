import { useNavigate } from "react-router";
import { requestAddress } from "../../ui/addresses";
import { notify } from "../../ui/notices";
import { getBytes } from "../../api/http";
import { pathOf, type ItemId, type Metadata, type Release } from "../item/api";
import { useRequestWrites, type Wish } from "./api";

/** The placeholder number of a request that does not exist yet. */
export const NEW = 0;

/** Returns a function that adds a change to a new or open request and navigates to that request. */
export function useAsk({ namespace, name }: ItemId) {
  const { create, add } = useRequestWrites(namespace);
  const navigate = useNavigate();
  return async (change: Omit<Wish, "item">, message: string, into = NEW): Promise<void> => {
    const wish = { item: name, ...change };
    const number = await (into === NEW ? create(wish, message) : add(into, wish, message));
    notify(`Added ${name} to change request ${number}`);
    await navigate(requestAddress(namespace, number));
  };
}

/** Like {@link useAsk}, with the content of a release: for rollbacks and metadata changes. */
export function useAskForRelease(id: ItemId) {
  const ask = useAsk(id);
  return async (
    release: Release,
    { owner, description, labels }: Metadata,
    base: number,
    message: string,
  ): Promise<void> => {
    const { data } = await getBytes(pathOf("configs", id), { query: { release: release.release } });
    const contentBase64 = btoa(Array.from(data, (byte) => String.fromCharCode(byte)).join(""));
    const { contentType, secret } = release;
    await ask({ base, contentType, contentBase64, secret, owner, description, labels }, message);
  };
}
