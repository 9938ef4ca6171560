import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { render } from "@testing-library/react";
import { expect, test } from "vitest";
import { ME } from "../api/me";
import { FilteredNote } from "./FilteredNote";

const CONFIGS = "/namespaces/shop/configs";

test.each([
  [`${CONFIGS}/cart`, CONFIGS, true],
  [`${CONFIGS}/cart*`, CONFIGS, true],
  [`${CONFIGS}/cart`, "/namespaces", true],
  [`${CONFIGS}/cart`, "/clients", true],
  [`${CONFIGS}/cart`, `${CONFIGS}/cart`, false],
  [`${CONFIGS}/*`, CONFIGS, false],
  ["/", "/clients", false],
])("a grant on %s filters %s: %s", (on, collection, isFiltered) => {
  const client = new QueryClient({ defaultOptions: { queries: { staleTime: Infinity } } });
  client.setQueryData([ME], { grants: [{ verbs: ["read"], on }] });
  const { container } = render(
    <QueryClientProvider client={client}>
      <FilteredNote collection={collection} />
    </QueryClientProvider>,
  );
  expect(container.textContent.includes("Filtered")).toBe(isFiltered);
});
