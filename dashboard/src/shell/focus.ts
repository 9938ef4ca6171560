/** Gives dialogs and menus time to return the focus to their opener themselves. */
const RESTORE_DELAY_MILLIS = 50;
/** How long to wait for a busy button to be enabled again. */
const BUSY_MILLIS = 2_000;
const OVERLAYS = "[role=dialog], [role=menu], [role=listbox]";

function isBusy(element: Element): boolean {
  return element.isConnected && element.matches(":disabled");
}

/**
 * Preserves the keyboard position. When the focused element is removed, its nearest remaining
 * ancestor gets the focus instead of the top of the page.
 */
export function keepFocus(): () => void {
  /** The last focused element and its ancestors, innermost first. */
  let path: readonly EventTarget[] = [];
  /** The last such path outside dialogs and menus, which is the fallback when one closes. */
  let pagePath: readonly EventTarget[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;

  const isLost = () => path.length > 0 && document.activeElement === document.body;
  const restore = (until: number) => {
    timer = undefined;
    if (!isLost()) return;
    const [origin] = path;
    if (origin instanceof Element && isBusy(origin) && Date.now() < until) {
      scheduleRestore(until);
      return;
    }
    for (const element of [...path, ...pagePath]) {
      if (element instanceof HTMLElement && element.isConnected) {
        element.focus({ preventScroll: true });
        if (!isLost()) return;
      }
    }
  };
  const scheduleRestore = (until = Date.now() + BUSY_MILLIS) => {
    timer ??= setTimeout(restore, RESTORE_DELAY_MILLIS, until);
  };

  const onFocusIn = (event: FocusEvent) => {
    path = event.composedPath();
    const isInOverlay = event.target instanceof Element && event.target.closest(OVERLAYS) !== null;
    if (!isInOverlay) pagePath = path;
  };
  const onFocusOut = ({ target }: FocusEvent) => {
    const last = path;
    // A removed element fires focusout before it is disconnected, so the check is deferred.
    setTimeout(() => {
      const isAvailable = target instanceof Element && target.isConnected && !isBusy(target);
      // The user moved the focus on purpose, to the browser's controls or by clicking the
      // background.
      if (isAvailable && path === last && isLost()) path = pagePath = [];
    });
  };
  const observer = new MutationObserver(() => {
    if (isLost()) scheduleRestore();
  });
  observer.observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ["disabled"],
  });
  document.addEventListener("focusin", onFocusIn);
  document.addEventListener("focusout", onFocusOut);
  return () => {
    clearTimeout(timer);
    observer.disconnect();
    document.removeEventListener("focusin", onFocusIn);
    document.removeEventListener("focusout", onFocusOut);
  };
}
