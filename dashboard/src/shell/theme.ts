import { Stored } from "../ui/stored";

/** `light`, `dark`, or empty to follow the system setting. */
export const THEME = new Stored("muster.theme");
const DARK = matchMedia("(prefers-color-scheme: dark)");

export function isDark(): boolean {
  const selected = THEME.get();
  return selected === "" ? DARK.matches : selected === "dark";
}

function apply(): void {
  document.documentElement.classList.toggle("pf-v6-theme-dark", isDark());
}

/** Applies the theme before the first render, and follows changes of the system setting. */
export function initTheme(): void {
  apply();
  DARK.addEventListener("change", apply);
}

export function toggleTheme(): void {
  THEME.set(isDark() ? "light" : "dark");
  apply();
}
