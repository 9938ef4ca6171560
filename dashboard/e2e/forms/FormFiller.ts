import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";

/** Stands for a click on the button with that name. */
export const CLICK = Symbol("click");

/** The value of each field by its label, in the order of entry. */
export type Entries = Readonly<Record<string, string | boolean | typeof CLICK>>;

/** How to reach and submit a form. */
export interface FormControls {
  /** The button that opens the form's dialog. Without it, the form is in the selected tab. */
  readonly opener?: string;
  readonly submit: string;
}

/** Runs in the browser. Returns the value of each field, and marks the field with its label. */
function readFields(form: Element): [string, string | boolean][] {
  const fields = form.querySelectorAll<HTMLInputElement>("input:not([readonly]), select, textarea");
  return [...fields].map((field) => {
    const own = field.ariaLabel ?? field.labels?.[0]?.innerText.replace(/\s*\*$/, "");
    const section = field.closest("section[role=group]")?.querySelector("h2")?.innerText;
    field.dataset.field = [section, own ?? field.id].filter(Boolean).join(": ");
    return [field.dataset.field, field.type === "checkbox" ? field.checked : field.value];
  });
}

/** Fills in one form, and keeps track of the fields that it has seen but never changed. */
export class FormFiller {
  private readonly form: Locator;
  private readonly seen = new Set<string>();
  private readonly changed = new Set<string>();

  constructor(
    private readonly page: Page,
    private readonly controls: FormControls,
  ) {
    this.form = page.getByRole(controls.opener === undefined ? "tabpanel" : "dialog");
  }

  get unchangedFields(): string[] {
    return [...this.seen].filter((label) => !this.changed.has(label));
  }

  /** Returns what the fields show. */
  async values(): Promise<Entries> {
    await this.form.locator(".pf-v6-c-skeleton").first().waitFor({ state: "detached" });
    const fields = await this.form.evaluate(readFields);
    for (const [label] of fields) this.seen.add(label);
    return Object.fromEntries(fields);
  }

  /** Opens the dialog anew, so that it has the page's latest data, and returns what it shows. */
  async open(): Promise<Entries> {
    const { opener } = this.controls;
    if (opener !== undefined) {
      await this.close();
      await this.page.getByRole("button", { name: opener, exact: true }).first().click();
    }
    return this.values();
  }

  async close(): Promise<void> {
    if (await this.button("Cancel").isVisible()) await this.button("Cancel").click();
  }

  /** Makes the entries, and returns those that restore the fields. */
  async enter(entries: Entries): Promise<Entries> {
    const restoring: [string, Entries[string]][] = [];
    for (const [label, value] of Object.entries(entries)) {
      if (value === CLICK) {
        await this.button(label).click();
        continue;
      }
      const shown = await this.values();
      expect(Object.keys(shown)).toContain(label);
      if (shown[label] !== value) this.changed.add(label);
      restoring.unshift([label, shown[label] ?? ""]);
      await this.set(this.form.locator(`[data-field="${label}"]`), value);
    }
    // The last entry may have revealed further fields.
    await this.values();
    return Object.fromEntries(restoring);
  }

  /** Clicks the submit button once, and waits until the form has had its response. */
  async submit(): Promise<void> {
    const written = this.page.waitForResponse((each) => each.request().method() !== "GET");
    await this.button(this.controls.submit).click();
    const response = await written;
    if (!response.ok()) expect.fail(await response.text());
    const isDialog = this.controls.opener !== undefined;
    const busy = isDialog ? this.button("Cancel") : this.form.getByRole("progressbar");
    await busy.waitFor({ state: "detached" });
  }

  private async set(field: Locator, value: string | boolean): Promise<void> {
    if (typeof value === "boolean") await field.setChecked(value);
    else if (await field.evaluate(({ localName }) => localName === "select"))
      await field.selectOption(value);
    else await field.fill(value);
  }

  private button(name: string): Locator {
    return this.form.getByRole("button", { name, exact: true });
  }
}
