import { EmptyState, EmptyStateBody, Spinner } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { getText } from "../api/http";

const PROBED_MILLIS = 2_000;
/** Whoever needs it again that soon has another trouble. */
const AGAIN_MILLIS = 30_000;
const KEPT = "muster.reloaded";

/** Whether the page was not loaded again just now, for the same reason. */
export function mayReload(): boolean {
  return Date.now() - Number(sessionStorage.getItem(KEPT) ?? 0) > AGAIN_MILLIS;
}

/** Loads the page again as soon as the server answers; before, a browser would show its own error. */
export function Reload() {
  const page = useQuery({
    queryKey: ["page"],
    queryFn: ({ signal }) => getText("", signal),
    retry: false,
    staleTime: 0,
    gcTime: 0,
    refetchInterval: PROBED_MILLIS,
  });
  useEffect(() => {
    if (!page.isSuccess) return;
    sessionStorage.setItem(KEPT, String(Date.now()));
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
