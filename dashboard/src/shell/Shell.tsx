import {
  Button,
  Masthead,
  MastheadBrand,
  MastheadContent,
  MastheadMain,
  MastheadToggle,
  Page,
  PageSidebar,
  PageSidebarBody,
  PageToggleButton,
  SkipToContent,
} from "@patternfly/react-core";
import BarsIcon from "@patternfly/react-icons/dist/esm/icons/bars-icon";
import MoonIcon from "@patternfly/react-icons/dist/esm/icons/moon-icon";
import SearchIcon from "@patternfly/react-icons/dist/esm/icons/search-icon";
import SunIcon from "@patternfly/react-icons/dist/esm/icons/sun-icon";
import { lazy, Suspense, useEffect, useLayoutEffect, useState, useSyncExternalStore } from "react";
import { Link, Outlet, useLocation } from "react-router";
import { hasNoGrants, useMe } from "../api/me";
import { useIsUnknownNamespace } from "../api/namespaces";
import { Deferred } from "../ui/Deferred";
import { Notices } from "../ui/notices";
import { PendingBar } from "../ui/pending/PendingBar";
import { PENDING } from "../ui/pending/store";
import { NAMESPACE, useStored } from "../ui/stored";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { keepFocus } from "./focus";
import { LiveBadge } from "./LiveBadge";
import { Menu } from "./Menu";
import { NamespacePicker } from "./NamespacePicker";
import { NoNamespace } from "./NoNamespace";
import { NoRights } from "./NoRights";
import { namespaceOf } from "./navigation";
import { isDark, THEME, toggleTheme } from "./theme";
import { UserMenu } from "./UserMenu";

/** Loaded lazily, because most users are already signed in. */
const SignIn = lazy(async () => ({ default: (await import("./SignIn")).SignIn }));

/** Loaded lazily, because its dialog would make the first load too large. */
const Palette = lazy(async () => ({ default: (await import("./Palette")).Palette }));

/** The layout around every page, or the sign-in form if authentication is required. */
export function Shell() {
  const me = useMe();
  const user = me.data && `${me.data.kind}:${me.data.name}`;
  const owner = useSyncExternalStore(PENDING.subscribe, PENDING.owner);
  useEffect(() => {
    if (user !== undefined) PENDING.setOwner(user, sessionStorage);
  }, [user]);
  // No page is shown until the previous user's pending changes are discarded.
  if (user !== undefined && user !== owner) return null;
  // Waits for the user's permissions, because they decide which actions the pages offer.
  if (!me.isFetched) return null;
  return me.error?.status === 401 ? (
    <Suspense>
      <SignIn singleSignOn={me.error.body.singleSignOn === true} />
    </Suspense>
  ) : (
    <Frame />
  );
}

function Frame() {
  const { pathname } = useLocation();
  const fallback = useDefaultNamespace();
  const requested = namespaceOf(pathname) ?? fallback;
  const isUnknown = useIsUnknownNamespace()(requested);
  const namespace = isUnknown ? "" : requested;
  const [isPaletteOpen, setPaletteOpen] = useState(false);
  const closePalette = () => setPaletteOpen(false);
  const me = useMe().data;

  useEffect(() => {
    if (namespace !== "") NAMESPACE.set(namespace);
  }, [namespace]);

  useEffect(keepFocus, []);

  // The main area scrolls instead of the window, and outlives each page.
  useLayoutEffect(() => {
    document.getElementById("main")?.scrollTo(0, 0);
  }, [pathname]);

  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key.toLowerCase() === "k" && (event.ctrlKey || event.metaKey)) {
        event.preventDefault();
        // The palette does not open over a dialog, because Escape would close both.
        if (document.querySelector("[aria-modal=true]") === null) setPaletteOpen(true);
      }
    };
    // Back and Forward close the palette. A page that finishes loading behind it does not.
    const close = () => setPaletteOpen(false);
    document.addEventListener("keydown", onKeyDown);
    window.addEventListener("popstate", close);
    return () => {
      document.removeEventListener("keydown", onKeyDown);
      window.removeEventListener("popstate", close);
    };
  }, []);

  return (
    <Page
      // PatternFly shows the menu below 1,200 pixels only if it manages the menu's state itself.
      isManagedSidebar
      masthead={<TopBar namespace={namespace} onFind={() => setPaletteOpen(true)} />}
      sidebar={
        <PageSidebar>
          <PageSidebarBody>
            <Menu namespace={namespace} />
          </PageSidebarBody>
        </PageSidebar>
      }
      skipToContent={
        <SkipToContent
          onClick={(event) => {
            event.preventDefault();
            document.getElementById("main")?.focus();
          }}
          href="#main"
        >
          Skip to content
        </SkipToContent>
      }
      mainContainerId="main"
      mainTabIndex={0}
      isContentFilled
    >
      <Suspense>
        {hasNoGrants(me) ? (
          <NoRights />
        ) : isUnknown && pathname.startsWith("/ns/") ? (
          <NoNamespace name={requested} />
        ) : (
          <Outlet />
        )}
      </Suspense>
      {isPaletteOpen && (
        <Deferred onClose={closePalette}>
          <Palette namespace={namespace} onClose={closePalette} />
        </Deferred>
      )}
      <PendingBar />
      <Notices />
    </Page>
  );
}

function TopBar({ namespace, onFind }: { namespace: string; onFind: () => void }) {
  useStored(THEME);
  const dark = isDark();
  return (
    // A media query chooses the layout. The property `display` would follow a resize 250 ms late.
    <Masthead display={{}} className="pf-m-display-inline-on-md">
      <MastheadMain>
        <MastheadToggle>
          <PageToggleButton variant="plain" aria-label="Navigation">
            <BarsIcon />
          </PageToggleButton>
        </MastheadToggle>
        <MastheadBrand>
          <Link to="/" className="muster-brand">
            <img src="./favicon.svg" alt="" width="28" height="28" /> Muster
          </Link>
        </MastheadBrand>
      </MastheadMain>
      <MastheadContent>
        <div className="muster-bar">
          <NamespacePicker namespace={namespace} />
          <Button variant="control" icon={<SearchIcon />} onClick={onFind} className="muster-find">
            <span className="muster-find-words">
              Go to… <kbd>Ctrl K</kbd>
            </span>
          </Button>
          <span className="muster-spacer" />
          <LiveBadge />
          <UserMenu />
          <Button
            variant="plain"
            aria-label={dark ? "Light theme" : "Dark theme"}
            icon={dark ? <SunIcon /> : <MoonIcon />}
            onClick={toggleTheme}
          />
        </div>
      </MastheadContent>
    </Masthead>
  );
}
