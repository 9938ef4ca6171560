/** A `ref` callback that scrolls the active tab into view on narrow screens. */
export function scrollTabIntoView(tab: HTMLElement | null): void {
  tab?.scrollIntoView({ block: "nearest", inline: "center" });
}
