/** A ref that scrolls to an element when it appears, such as an error at the end of a tall form. */
export function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}
