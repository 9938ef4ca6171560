import { EmptyState, EmptyStateBody, Spinner } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { getText } from "../api/http";

const PROBE_MILLIS = 2_000;
/** A second failure within this time has another cause, so reloading again would loop. */
const COOLDOWN_MILLIS = 30_000;
const STORAGE_KEY = "muster.reloaded";

/** Checks that the page was not just reloaded automatically. */
export function mayReload(): boolean {
  return Date.now() - Number(sessionStorage.getItem(STORAGE_KEY) ?? 0) > COOLDOWN_MILLIS;
}

/**
 * Reloads the page once the server responds. Reloading earlier would show the browser's error page.
 */
export function Reload() {
  const page = useQuery({
    queryKey: ["page"],
    queryFn: ({ signal }) => getText("", signal),
    retry: false,
    staleTime: 0,
    gcTime: 0,
    refetchInterval: PROBE_MILLIS,
  });
  useEffect(() => {
    if (!page.isSuccess) return;
    sessionStorage.setItem(STORAGE_KEY, String(Date.now()));
    location.reload();
  }, [page.isSuccess]);
  return (
    <EmptyState titleText="Loading page" headingLevel="h1" icon={Spinner}>
      <EmptyStateBody>
        {page.isError
          ? "Cannot reach the server. The page will load when the connection is restored."
          : "The dashboard was updated. Reloading."}
      </EmptyStateBody>
    </EmptyState>
  );
}
