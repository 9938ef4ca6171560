import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, render, screen, within } from "@testing-library/react";
import { MemoryRouter } from "react-router";
import { afterEach, expect, test, vi } from "vitest";
import type { Transfer } from "./api";
import { PlanDialog } from "./PlanDialog";

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

function preview(status: number, body: object) {
  vi.stubGlobal("fetch", ({ url }: Request) =>
    Promise.resolve(
      new URL(url).pathname.endsWith("/import")
        ? Response.json(body, { status })
        : Response.json({ namespaces: [] }),
    ),
  );
  const client = new QueryClient({ defaultOptions: { queries: { retry: false } } });
  render(
    <QueryClientProvider client={client}>
      <MemoryRouter>
        <PlanDialog
          title="Import"
          request={{
            route: "namespaces/{namespace}/import",
            path: { namespace: "shop" },
            body: "",
          }}
          onClose={vi.fn()}
        />
      </MemoryRouter>
    </QueryClientProvider>,
  );
}

test("lists every invalid entry", async () => {
  const problems = Array.from({ length: 25 }, (_, i) => ({
    file: `${i}.yml`,
    message: "Invalid.",
  }));
  preview(422, { code: "invalid-archive", detail: "Invalid.", problems });
  const list = await screen.findByLabelText("Invalid entries");
  expect(within(list).getAllByText("Invalid.")).toHaveLength(25);
});

test("shows the warnings of a dry run", async () => {
  preview(200, {
    namespace: "shop",
    dryRun: true,
    origin: "Apollo",
    created: 0,
    replaced: 0,
    deleted: 0,
    unchanged: 0,
    steps: [],
    skipped: [],
    opensRequest: false,
    blockers: [],
    applications: [],
    applicationsTruncated: false,
    warnings: ["Contains drafts."],
  } satisfies Transfer);
  expect(await screen.findAllByText("Contains drafts.")).toHaveLength(1);
});
