import { Button } from "@patternfly/react-core";
import type { UseInfiniteQueryResult } from "@tanstack/react-query";

/** Loads the next page, if there is one. */
export function LoadOlder({
  query,
}: {
  query: Pick<UseInfiniteQueryResult, "hasNextPage" | "isFetchingNextPage" | "fetchNextPage">;
}) {
  if (!query.hasNextPage) return null;
  return (
    <Button
      variant="link"
      isLoading={query.isFetchingNextPage}
      onClick={() => void query.fetchNextPage()}
    >
      Load older
    </Button>
  );
}
