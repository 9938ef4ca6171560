import type { Locator } from "playwright-core";
import { matchRoutes, type RouteObject } from "react-router";
import { expect } from "vitest";
import { routes } from "../../src/routes";
import { describeControls, type Control } from "./inPage";
import type { Visitor } from "./Visitor";

/** A view's buttons come first, so that the tour seldom has to return to it. */
const ORDER = ["button", "tab", "link"] as const;

function pathOf({ path }: RouteObject): string {
  return `/${path ?? ""}`;
}

/** Returns the route of an address, such as `/sessions/:id`. */
function routeOf(address: string): string | undefined {
  const match = matchRoutes(routes, address)?.at(-1);
  return match && pathOf(match.route);
}

/**
 * Identifies the view that an address shows. Each thing in the namespace has a view of its own,
 * because a secret or a queue has other controls than its neighbors. Other addresses count as one
 * for each route and set of parameters, since the tree and the audit log have no end of links.
 */
function viewOf(address: string): string {
  const { pathname, searchParams } = new URL(address, "http://localhost");
  if (pathname.startsWith("/ns/") && searchParams.size === 0) return pathname;
  const names = [...searchParams.keys()].sort();
  return [routeOf(address) ?? pathname, searchParams.get("tab"), ...names].join(" ");
}

/** Controls with the same key do the same, so the tour uses only one of them. */
function keyOf(control: Control, address: string): string {
  const { role, name, href, column, region, isInTab, title } = control;
  if (role === "link") return viewOf(href.slice(1));
  const label = name.replace(/ ?\d+/g, "");
  // An application and a service may have the same title.
  if (role === "tab") return [role, address.split(/[/?]/)[3], title, label].join(" ");
  if (region !== "") return [role, region.replace(/\d/g, ""), column || label].join(" ");
  const tab = isInTab && /[?&]tab=(\w+)/.exec(address)?.[1];
  const kind = /\/coordination\/([\w-]+)/.exec(address)?.[1];
  return [role, routeOf(address), kind, tab, column || label].join(" ");
}

/** Finds the links, tabs and buttons of each page by their roles, and has a visitor use them all. */
export class Tour {
  private readonly reached = new Set<string | undefined>();
  private readonly used = new Set<string>();
  /** The controls that are not used yet, each with the address at which it was seen. */
  private readonly pending = new Map<string, string>();

  /** @param includes tells whether to follow a link to an address */
  constructor(
    private readonly visitor: Visitor,
    private readonly includes: (address: string) => boolean,
  ) {}

  /** The routes to which no click has led. */
  get missedRoutes(): string[] {
    return routes.map(pathOf).filter((route) => !this.reached.has(route));
  }

  /** Uses the top bar, each page of the menu, and everything to which those lead. */
  async visitAll(): Promise<void> {
    const { visitor } = this;
    const { page } = visitor;
    const bar = page.getByRole("banner").getByRole("button", { name: /^(?!Navigation)/ });
    for (const [index, { name }] of (await bar.evaluateAll(describeControls)).entries()) {
      await visitor.attempt(`button "${name}"`, () => visitor.press(bar.nth(index)));
    }
    const menu = page.getByRole("navigation", { name: "Main", includeHidden: true });
    const entries = await menu
      .getByRole("link", { includeHidden: true })
      .evaluateAll((links) => links.map((link) => link.getAttribute("href") ?? ""));
    for (const href of entries) this.used.add(viewOf(href.slice(1)));
    for (const href of entries) {
      const isOpen = await visitor.attempt(`menu entry ${href}`, () => this.choose(menu, href));
      // Without the menu, each further entry would only wait for its timeout.
      if (!isOpen) return;
      await this.explore();
    }
  }

  /** Uses the controls of the current view, and of the views to which they lead. */
  async explore(): Promise<void> {
    const { visitor } = this;
    for (;;) {
      const next = await this.survey();
      const [key, address] = [...this.pending].at(-1) ?? [];
      if (next !== undefined) await this.use(next);
      else if (key === undefined || address === undefined) return;
      // An earlier click has removed this control, as Cancel removes Save.
      else if (address === visitor.address) this.pending.delete(key);
      else {
        await visitor.attempt(`return to ${address}`, () => visitor.returnTo(address));
        this.pending.delete(key);
      }
    }
  }

  /** Notes the unused controls of the current view, and returns the one to use next. */
  private async survey(): Promise<Control | undefined> {
    const { page, address } = this.visitor;
    if (!this.includes(address)) return undefined;
    this.reached.add(routeOf(address));
    this.used.add(viewOf(address));
    this.pending.delete(viewOf(address));
    const main = page.getByRole("main");
    const found = await main
      .getByRole("button", { disabled: false })
      .or(main.getByRole("tab"))
      .or(main.getByRole("link"))
      .filter({ visible: true })
      .evaluateAll(describeControls);
    const unused: Control[] = [];
    for (const control of ORDER.flatMap((role) => found.filter((each) => each.role === role))) {
      const { role, name, href, isSelected } = control;
      if (role === "link" && !(href.startsWith("#/") && this.includes(href.slice(1)))) continue;
      // These belong to PatternFly's tabs, and only move them. A click on a tab does so too.
      if (/^Scroll (back|forward)$/.test(name)) continue;
      const key = keyOf(control, address);
      if (isSelected) this.markUsed(key);
      if (this.used.has(key)) continue;
      if (!this.pending.has(key)) this.pending.set(key, address);
      unused.push(control);
    }
    return unused[0];
  }

  private async use(control: Control): Promise<void> {
    const { visitor } = this;
    const { role, name, id } = control;
    this.markUsed(keyOf(control, visitor.address));
    await visitor.attempt(`${role} "${name}"`, () => {
      if (role === "link") return visitor.follow(this.locate(id));
      return role === "tab" ? visitor.select(this.locate(id)) : visitor.press(this.locate(id));
    });
  }

  /** Opens the menu and the entry's group if they are closed, and clicks the entry. */
  private async choose(menu: Locator, href: string): Promise<void> {
    const { page } = this.visitor;
    const toggle = page.getByRole("button", { name: "Navigation" });
    const wasOpen = await toggle.getAttribute("aria-expanded");
    if (wasOpen === "false") await toggle.click();
    const entry = page.locator(`a[href="${href}"]`);
    const group = menu.getByRole("listitem").filter({ has: entry });
    const closed = group.getByRole("button", { expanded: false });
    if (await closed.isVisible()) await closed.click();
    await menu.locator(entry).click();
    await menu.locator(`a[href="${href}"][aria-current=page]`).waitFor({ state: "attached" });
    expect(await toggle.getAttribute("aria-expanded"), "the menu's state").toBe(wasOpen);
  }

  private markUsed(key: string): void {
    this.used.add(key);
    this.pending.delete(key);
  }

  private locate(id: string): Locator {
    return this.visitor.page.locator(`[data-tour="${id}"]`);
  }
}
