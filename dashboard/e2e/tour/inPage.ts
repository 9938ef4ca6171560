// Playwright runs these functions in the browser, so each may use only its arguments.

export interface Control {
  readonly role: "button" | "tab" | "link";
  readonly name: string;
  /** The target of a link, such as `#/inbox`. */
  readonly href: string;
  /** The place at which a table or list repeats this control in each row. Otherwise empty. */
  readonly column: string;
  /** The label of the region around it, which may be on several pages. Otherwise empty. */
  readonly region: string;
  readonly isInTab: boolean;
  /** The page's title, which tells the tabs of two items apart. */
  readonly title: string;
  /** Whether it is the selected tab or a pressed toggle, so that a click would change nothing. */
  readonly isSelected: boolean;
  /** The value of its attribute `data-tour`. */
  readonly id: string;
}

/** Describes the controls, and marks each so that it can be found again. */
export function describeControls(elements: HTMLElement[]): Control[] {
  const columnOf = (element: HTMLElement) => {
    const row = element.closest("tr, li, [role=row]");
    if (row === null) return "";
    const cell = [...row.children].findIndex((each) => each.contains(element));
    const position = [...(row.children[cell]?.querySelectorAll("button") ?? [])].indexOf(
      element as HTMLButtonElement,
    );
    const table = row.closest("table, ol, ul, [role=table]")?.ariaLabel ?? "";
    // The first word tells "Edit cart" from "Delete cart", which may have the same position.
    return [table, cell, position, element.ariaLabel?.split(" ")[0]].join(" ");
  };
  const roleOf = (element: HTMLElement) => {
    if (element.role === "tab") return "tab";
    return element instanceof HTMLAnchorElement ? "link" : "button";
  };
  return elements.map((element) => ({
    role: roleOf(element),
    name: (element.ariaLabel ?? element.innerText).replace(/\s+/g, " ").trim(),
    href: element.getAttribute("href") ?? "",
    column: columnOf(element),
    region: element.closest("section[aria-label], [role=region]")?.ariaLabel ?? "",
    isInTab: element.closest("[role=tabpanel]") !== null,
    title: document.querySelector("h1")?.innerText ?? "",
    isSelected: [element.ariaSelected, element.ariaPressed, element.ariaCurrent].includes("true"),
    id: (element.dataset.tour ??= crypto.randomUUID()),
  }));
}

/** Sums up what a click can change. Plain text is left out, because the times in it change anyway. */
export function fingerprint(): string {
  const controls = [...document.querySelectorAll<HTMLInputElement>("button, input, select, th")];
  const states = controls.map((each) => [
    each.ariaLabel,
    each.ariaExpanded,
    each.ariaPressed,
    each.ariaSelected,
    each.ariaSort,
    each.value,
    each.matches("button") && each.textContent.replace(/\d/g, ""),
  ]);
  const { refused, copied } = document.documentElement.dataset;
  const size = document.body.querySelectorAll("*").length;
  return JSON.stringify([location.hash, refused, copied, size, states]);
}

/** Returns what is visibly wrong with the page or its dialog, except the error `refusal`. */
export function visibleFaults(refusal: string): string[] {
  const texts = (selector: string) =>
    [...document.querySelectorAll<HTMLElement>(selector)].map(({ innerText }) => innerText);
  const faults = texts(".pf-v6-c-alert.pf-m-danger")
    .filter((text) => /request failed|refresh failed/i.test(text) && !text.includes(refusal))
    .map((text) => `it shows "${text}"`);
  if (!texts("main h1").some(Boolean)) faults.push("the page has no title");
  for (const text of texts("main, [role=dialog]")) {
    const word = /\b(undefined|NaN|Invalid Date)\b|\[object /.exec(text)?.[0];
    if (word !== undefined) faults.push(`it shows "${word}"`);
  }
  for (const { scrollWidth, clientWidth } of document.querySelectorAll("html, main")) {
    if (scrollWidth > clientWidth + 1) faults.push("the page is wider than the window");
  }
  for (const dialog of document.querySelectorAll("[role=dialog]")) {
    const { left, right } = dialog.getBoundingClientRect();
    if (left < 0 || right > innerWidth) faults.push("the dialog is outside the window");
  }
  return faults;
}

/**
 * Answers each request that would change something with the error `refusal`, without sending it.
 * The root element counts those requests in `data-refused`, and copied texts in `data-copied`.
 */
export function interceptWrites(refusal: string): void {
  const count = (name: "refused" | "copied") => {
    const { dataset } = document.documentElement;
    dataset[name] = String(Number(dataset[name] ?? 0) + 1);
  };
  navigator.clipboard.writeText = () => {
    count("copied");
    return Promise.resolve();
  };
  const send = window.fetch.bind(window);
  const preview = /[?&]dryRun=true|\/(diff|effective)\/|\/source\/preview/;
  window.fetch = (input, init) => {
    const { method, url } = input instanceof Request ? input : new Request(input, init);
    if (method === "GET" || preview.test(url)) return send(input, init);
    count("refused");
    return Promise.resolve(Response.json({ code: "refused", detail: refusal }, { status: 400 }));
  };
}
