import type { InfiniteData } from "@tanstack/react-query";
import type { Schemas } from "../api/http";
import { compareNames } from "./names";

export type Item = Schemas["Item"];
export type ItemPages = InfiniteData<Schemas["ItemPage"], string | undefined>;

/**
 * Inserts or replaces an item in the loaded pages, or removes it if `item` is undefined. An item
 * that sorts after the loaded pages is skipped, since a later page will contain it.
 */
export function withItem(listing: ItemPages, name: string, item: Item | undefined): ItemPages {
  let placed = item === undefined;
  const pages = listing.pages.map((page) => {
    const others = page.items.filter((each) => each.name !== name);
    const last = page.items.at(-1);
    const belongs =
      page.next === undefined || (last !== undefined && compareNames(name, last.name) <= 0);
    if (item === undefined || placed || !belongs) {
      return others.length === page.items.length ? page : { ...page, items: others };
    }
    placed = true;
    const after = others.findIndex((each) => compareNames(each.name, name) > 0);
    const at = after < 0 ? others.length : after;
    return { ...page, items: [...others.slice(0, at), item, ...others.slice(at)] };
  });
  return { ...listing, pages };
}
