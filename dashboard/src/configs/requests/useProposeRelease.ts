import { getBytes } from "../../api/http";
import type { Metadata, Release } from "../item/api";
import { itemPath, type ItemId } from "../../api/items";
import { useProposeChange } from "../../ui/changeRequests";
import { base64Of } from "../../ui/pending/content";

/** Like {@link useProposeChange}, with the content of a release: for rollbacks and metadata changes. */
export function useProposeRelease(id: ItemId) {
  const propose = useProposeChange(id);
  return async (
    release: Release,
    { owner, description, labels }: Metadata,
    base: number,
    message: string,
    allow: string | undefined,
  ): Promise<void> => {
    const { data } = await getBytes("namespaces/{namespace}/configs/{item}", {
      path: itemPath(id),
      query: { release: release.release },
    });
    const contentBase64 = base64Of(data);
    const { contentType, secret } = release;
    await propose(
      { base, contentType, contentBase64, secret, owner, description, labels },
      message,
      allow,
    );
  };
}
