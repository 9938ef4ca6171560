import { useEffect, useLayoutEffect, useRef, type RefObject } from "react";
import { isTyping } from "./Find";

/**
 * Manages the focus of a side panel. The panel takes the focus when it opens, so that Tab skips the
 * rest of the list, and returns it when it closes. Escape closes the panel.
 */
export function useSidePanel<T extends HTMLElement>(onClose: () => void): RefObject<T | null> {
  const panel = useRef<T>(null);
  useLayoutEffect(() => {
    const shown = panel.current;
    const opener = document.activeElement;
    // A panel opened directly by URL has no opener to return the focus to.
    if (shown === null || !(opener instanceof HTMLElement) || opener === document.body) return;
    shown.focus({ preventScroll: true });
    return () => {
      if (shown.contains(document.activeElement)) opener.focus({ preventScroll: true });
    };
  }, []);
  useEffect(() => {
    const listen = (event: KeyboardEvent) => {
      const elsewhere = isTyping(event.target) || document.querySelector("[role=dialog]") !== null;
      if (event.key === "Escape" && !elsewhere) onClose();
    };
    document.addEventListener("keydown", listen);
    return () => document.removeEventListener("keydown", listen);
  }, [onClose]);
  return panel;
}
