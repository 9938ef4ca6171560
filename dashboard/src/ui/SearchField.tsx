import { SearchInput } from "@patternfly/react-core";
import { useEffect, useRef } from "react";

/** Checks whether a key event targets a form field, so that page shortcuts ignore it. */
export function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement &&
    (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName))
  );
}

/** A page's search field. `/` focuses it, and Enter submits the surrounding form. */
export function SearchField({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === "/" && !isTyping(event.composedPath()[0] ?? null)) {
        event.preventDefault();
        field.current?.focus();
      }
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, []);
  return (
    <SearchInput
      ref={field}
      aria-label={label}
      placeholder={`${label}  /`}
      value={value}
      onChange={(_, next) => onChange(next)}
      onClear={() => onChange("")}
      // PatternFly intercepts Enter for its own search button.
      onKeyDownCapture={(event) => {
        if (event.key === "Enter") field.current?.form?.requestSubmit();
      }}
    />
  );
}
