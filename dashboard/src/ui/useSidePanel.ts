import { useEffect, useLayoutEffect, useRef, type RefObject } from "react";
import { isTyping } from "./SearchField";

/**
 * Manages the focus of a side panel. The panel takes the focus when it opens, so that Tab skips the
 * rest of the list, and returns it when it closes. Escape closes the panel.
 */
export function useSidePanel<T extends HTMLElement>(onClose: () => void): RefObject<T | null> {
  const panel = useRef<T>(null);
  useLayoutEffect(() => {
    const element = panel.current;
    const opener = document.activeElement;
    // A panel opened directly by URL has no opener to return the focus to.
    if (element === null || !(opener instanceof HTMLElement) || opener === document.body) return;
    element.focus({ preventScroll: true });
    return () => {
      if (element.contains(document.activeElement)) opener.focus({ preventScroll: true });
    };
  }, []);
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const elsewhere = isTyping(event.target) || document.querySelector("[role=dialog]") !== null;
      if (event.key === "Escape" && !elsewhere) onClose();
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, [onClose]);
  return panel;
}
