/** Gives dialogs and menus time to return the focus to their opener themselves. */
const GIVEN_BACK_MILLIS = 50;
/** How long to wait for a busy button to be enabled again. */
const AT_WORK_MILLIS = 2_000;
const OVERLAYS = "[role=dialog], [role=menu], [role=listbox]";

function isAtWork(element: Element): boolean {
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
  let below: readonly EventTarget[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;

  const isLost = () => path.length > 0 && document.activeElement === document.body;
  const mend = (until: number) => {
    timer = undefined;
    if (!isLost()) return;
    const [origin] = path;
    if (origin instanceof Element && isAtWork(origin) && Date.now() < until) {
      look(until);
      return;
    }
    for (const element of [...path, ...below]) {
      if (element instanceof HTMLElement && element.isConnected) {
        element.focus({ preventScroll: true });
        if (!isLost()) return;
      }
    }
  };
  const look = (until = Date.now() + AT_WORK_MILLIS) => {
    timer ??= setTimeout(mend, GIVEN_BACK_MILLIS, until);
  };

  const focused = (event: FocusEvent) => {
    path = event.composedPath();
    const isAbove = event.target instanceof Element && event.target.closest(OVERLAYS) !== null;
    if (!isAbove) below = path;
  };
  const left = ({ target }: FocusEvent) => {
    const last = path;
    // A removed element fires focusout before it is disconnected, so the check is deferred.
    setTimeout(() => {
      const isStill = target instanceof Element && target.isConnected && !isAtWork(target);
      // The user moved the focus on purpose, to the browser's controls or by clicking the
      // background.
      if (isStill && path === last && isLost()) path = below = [];
    });
  };
  const observer = new MutationObserver(() => {
    if (isLost()) look();
  });
  observer.observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ["disabled"],
  });
  document.addEventListener("focusin", focused);
  document.addEventListener("focusout", left);
  return () => {
    clearTimeout(timer);
    observer.disconnect();
    document.removeEventListener("focusin", focused);
    document.removeEventListener("focusout", left);
  };
}
