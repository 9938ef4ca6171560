import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { fireEvent, render, screen } from "@testing-library/react";
import { MemoryRouter } from "react-router";
import { expect, test } from "vitest";
import { ME } from "../api/me";
import { RegisterInstance } from "./RegisterInstance";

test.each([
  [[], "", 1],
  [["10.0.0.0/8"], "tcp", 4],
])("if checks may reach %j, the form starts with the check %j", (checksAllow, type, choices) => {
  const client = new QueryClient({ defaultOptions: { queries: { staleTime: Infinity } } });
  client.setQueryData([ME], { grants: [{ verbs: ["register"], on: "/" }], checksAllow });
  render(
    <QueryClientProvider client={client}>
      <MemoryRouter>
        <RegisterInstance namespace="shop" />
      </MemoryRouter>
    </QueryClientProvider>,
  );
  fireEvent.click(screen.getByRole("button"));
  const select = screen.getByRole<HTMLSelectElement>("combobox");
  expect(select.value).toBe(type);
  expect([...select.options].filter(({ disabled }) => !disabled)).toHaveLength(choices);
  expect(screen.getByRole("dialog").textContent).toContain(checksAllow[0] ?? "muster.checks.allow");
});
