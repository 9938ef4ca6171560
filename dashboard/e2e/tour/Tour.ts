import { expect } from "vitest";
import { findControls, type Control } from "./inPage";
import { routeOf, sectionOf } from "./routes";
import type { Visitor } from "./Visitor";

/** A view's buttons come first, so that the tour seldom has to return to it. */
const ORDER = ["button", "tab", "link"] as const;

/**
 * Identifies the view that an address shows. Each thing in the namespace has a view of its own,
 * because a secret or a queue has other controls than its neighbors. Other addresses count as one
 * for each route and set of parameters, since the tree and the audit log have no end of links.
 */
function viewOf(address: string): string {
  const { pathname, searchParams } = new URL(address, "http://localhost");
  if (pathname.startsWith("/ns/") && searchParams.size === 0) return pathname;
  const names = [...searchParams.keys()].sort();
  return [routeOf(address), searchParams.get("tab"), ...names].join(" ");
}

/** Has a visitor use the controls of one section after another, such as `configs` or `access`. */
export class Tour {
  private section = "";
  /** The routes of that section to which a click has led. */
  private readonly reached = new Set<string | undefined>();
  private readonly used = new Set<string>();
  /** The controls that are not used yet, each with the address at which it was seen. */
  private readonly pending = new Map<string, string>();

  /** @param pressesButtons whether to use buttons too, and not only links and tabs */
  constructor(
    private readonly visitor: Visitor,
    private readonly pressesButtons: boolean,
  ) {}

  /**
   * Opens a section from the menu, and uses its controls.
   *
   * @returns the routes that it has reached, which are none if the menu lacks the section
   */
  async visit(section: string, signal: AbortSignal): Promise<(string | undefined)[]> {
    const { visitor } = this;
    this.section = section;
    this.reached.clear();
    this.pending.clear();
    const entries = await visitor.page
      .locator("nav[aria-label=Main] a")
      .evaluateAll((links) => links.map((link) => link.getAttribute("href") ?? ""));
    const href = entries.find((each) => sectionOf(each.slice(1)) === section);
    if (href === undefined) return [];
    await visitor.attempt(`menu entry ${href}`, () => this.choose(href));
    // The next test gets this window, so a test that has timed out must stop clicking.
    while (await this.step()) signal.throwIfAborted();
    return [...this.reached].sort();
  }

  /** Opens the menu and the entry's group if they are closed, and clicks the entry. */
  private async choose(href: string): Promise<void> {
    const { page } = this.visitor;
    const toggle = page.locator("header").getByRole("button", { name: "Navigation" });
    const wasOpen = await toggle.getAttribute("aria-expanded");
    if (wasOpen === "false") await toggle.click();
    const menu = page.locator("nav[aria-label=Main]");
    const entry = `a[href="${href}"]`;
    const closedGroup = menu.locator(`li:has(${entry}) > button[aria-expanded=false]`);
    if (await closedGroup.isVisible()) await closedGroup.click();
    await menu.locator(entry).click();
    await menu.locator(`${entry}[aria-current=page]`).waitFor({ state: "attached" });
    await this.visitor.settle();
    expect(await toggle.getAttribute("aria-expanded"), "the menu's state").toBe(wasOpen);
  }

  /** Uses a control of this view, or returns to a view that has one. Returns false at the end. */
  private async step(): Promise<boolean> {
    const { visitor } = this;
    const next = await this.survey();
    if (next !== undefined) {
      await this.use(next);
      return true;
    }
    const last = [...this.pending].at(-1);
    if (last === undefined) return false;
    const [key, address] = last;
    // If this is its view, an earlier click has removed the control, as Cancel removes Save.
    if (address !== visitor.address)
      await visitor.attempt(`return to ${address}`, () => visitor.returnTo(address));
    this.pending.delete(key);
    return true;
  }

  /** Notes the unused controls of the current view, and returns the one to use next. */
  private async survey(): Promise<Control | undefined> {
    const { page, address } = this.visitor;
    if (sectionOf(address) !== this.section) return undefined;
    this.reached.add(routeOf(address));
    this.markUsed(viewOf(address));
    const found = await page.evaluate(findControls);
    const unused: Control[] = [];
    for (const control of ORDER.flatMap((role) => found.filter((each) => each.role === role))) {
      if (!this.includes(control)) continue;
      const key = this.keyOf(control);
      if (control.isSelected) this.markUsed(key);
      if (this.used.has(key)) continue;
      if (!this.pending.has(key)) this.pending.set(key, address);
      unused.push(control);
    }
    return unused[0];
  }

  private includes({ role, name, href }: Control): boolean {
    if (role === "tab") return true;
    // PatternFly's tabs have two buttons that only move them. A click on a tab does so too.
    if (role === "button") return this.pressesButtons && !/^Scroll (back|forward)$/.test(name);
    if (!href.startsWith("#/")) return false;
    const address = href.slice(1);
    if (routeOf(address) === undefined) this.visitor.report(`no page has the address ${address}`);
    return sectionOf(address) === this.section;
  }

  private async use(control: Control): Promise<void> {
    const { visitor } = this;
    const { role, name, id } = control;
    const element = visitor.page.locator(`[data-tour="${id}"]`);
    this.markUsed(this.keyOf(control));
    await visitor.attempt(`${role} "${name}"`, () => {
      if (role === "link") return visitor.follow(element);
      return role === "tab" ? visitor.select(element, name) : visitor.press(element);
    });
  }

  /** Controls with the same key do the same, so the tour uses only one of them. */
  private keyOf(control: Control): string {
    const { role, name, href, column, region, isInTab } = control;
    const { address } = this.visitor;
    if (role === "link") return viewOf(href.slice(1));
    const label = name.replace(/ ?\d+/g, "");
    if (role === "tab") {
      // The same tab has other buttons for a secret or a deleted item.
      const item = this.pressesButtons && /\/configs\/([^?]+)/.exec(address)?.[1];
      return [role, this.section, label, item].join(" ");
    }
    // Most empty pages have a command to copy.
    if (name === "Copy") return name;
    if (region !== "") return [role, region.replace(/\d/g, ""), column || label].join(" ");
    const tab = isInTab && /[?&]tab=(\w+)/.exec(address)?.[1];
    const kind = /\/coordination\/([\w-]+)/.exec(address)?.[1];
    return [role, routeOf(address), kind, tab, column || label].join(" ");
  }

  private markUsed(key: string): void {
    this.used.add(key);
    this.pending.delete(key);
  }
}
