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
  /** Whether it is the selected tab or a pressed toggle, so that a click would change nothing. */
  readonly isSelected: boolean;
  /** The value of its attribute `data-tour`. */
  readonly id: string;
}

/** Describes the controls that the main area offers, and marks each so that it can be found again. */
export function findControls(): Control[] {
  const columnOf = (element: HTMLElement) => {
    if (element.role === "treeitem") return "tree";
    const row = element.closest("tr, li, [role=row]");
    if (row === null) return "";
    const cell = [...row.children].findIndex((each) => each.contains(element));
    const buttons: Element[] = [...(row.children[cell]?.querySelectorAll("button") ?? [])];
    const table = row.closest("table, ol, ul, [role=table]")?.ariaLabel ?? "";
    // The first word tells "Edit cart" from "Delete cart", which may have the same position.
    return [table, cell, buttons.indexOf(element), element.ariaLabel?.split(" ")[0]].join(" ");
  };
  const roleOf = (element: HTMLElement) => {
    if (element.role === "tab") return "tab";
    return element instanceof HTMLAnchorElement ? "link" : "button";
  };
  const isOffered = (element: HTMLElement) =>
    element.checkVisibility({ visibilityProperty: true }) &&
    element.closest(":disabled, [aria-disabled=true], [aria-hidden=true]") === null;
  const elements = document.querySelectorAll<HTMLElement>(
    "main :is(button, a[href], [role=button], [role=tab], [role=treeitem][aria-selected=false])",
  );
  return [...elements].filter(isOffered).map((element) => ({
    role: roleOf(element),
    name: (element.ariaLabel ?? element.innerText).replace(/\s+/g, " ").trim(),
    href: element.getAttribute("href") ?? "",
    column: columnOf(element),
    region: element.closest("section[aria-label], [role=region]")?.ariaLabel ?? "",
    isInTab: element.closest("[role=tabpanel]") !== null,
    isSelected: [element.ariaSelected, element.ariaPressed, element.ariaCurrent].includes("true"),
    id: (element.dataset.tour ??= crypto.randomUUID()),
  }));
}

/** What the window shows. */
export interface View {
  readonly isLoading: boolean;
  /** Sums up what a click can change. It leaves out plain text, whose times change anyway. */
  readonly fingerprint: string;
  /** The selected tab, without its count, and the text of its panel. */
  readonly tab: { readonly name: string; readonly text: string } | undefined;
  readonly dialog: { readonly name: string; readonly text: string } | undefined;
  readonly hasMenu: boolean;
  /** How many writes {@link interceptWrites} has refused. */
  readonly refusals: number;
  /** What is visibly wrong. */
  readonly faults: readonly string[];
}

/** Describes the window once the browser is idle. The error `refusal` is not a fault. */
export async function observe(refusal: string): Promise<View> {
  // React draws a new page in several tasks, and the browser is idle only after the last.
  await new Promise((done) => requestAnimationFrame(done));
  await new Promise((done) => requestIdleCallback(done));
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)];
  const texts = (selector: string) => all(selector).map(({ innerText }) => innerText);
  const textOf = (id: string | null) => document.getElementById(id ?? "")?.innerText ?? "";

  const faults = texts(".pf-v6-c-alert.pf-m-danger")
    .filter((text) => /request failed|refresh failed/i.test(text) && !text.includes(refusal))
    .map((text) => `it shows "${text}"`);
  for (const text of texts("main, [role=dialog]")) {
    const word = /\b(undefined|NaN|Invalid Date|not found|failed to load)\b|\[object /.exec(
      text,
    )?.[0];
    if (word !== undefined) faults.push(`it shows "${word}"`);
  }
  for (const { localName, scrollWidth, clientWidth } of all("html, header, main")) {
    if (scrollWidth > clientWidth + 1) faults.push(`<${localName}> is wider than the window`);
  }
  const dialog = all("[role=dialog]").at(-1);
  const box = dialog?.getBoundingClientRect();
  if (box && (box.left < 0 || box.right > innerWidth))
    faults.push("the dialog is outside the window");

  const states = all("button, input, select, th").map((each) => [
    each.ariaLabel,
    each.ariaExpanded,
    each.ariaPressed,
    each.ariaSelected,
    each.ariaSort,
    each instanceof HTMLButtonElement
      ? each.textContent.replace(/\d/g, "")
      : (each as HTMLInputElement).value,
  ]);
  const { refused, copied } = document.documentElement.dataset;
  const [tab] = all("main [role=tab][aria-selected=true]");
  return {
    isLoading: !texts("main h1").some(Boolean) || all(".pf-v6-c-skeleton").length > 0,
    fingerprint: JSON.stringify([location.hash, refused, copied, all("body *").length, states]),
    tab: tab && {
      name: tab.innerText.replace(/\s+/g, " ").replace(/ ?\d.*/, ""),
      text: textOf(tab.getAttribute("aria-controls")),
    },
    dialog: dialog && {
      name: dialog.ariaLabel ?? textOf(dialog.getAttribute("aria-labelledby")),
      text: dialog.innerText,
    },
    hasMenu: all("[role=menu], [role=listbox]").length > 0,
    refusals: Number(refused ?? 0),
    faults,
  };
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
