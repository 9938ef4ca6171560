import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, render, screen, within } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { MemoryRouter } from "react-router";
import { afterEach, expect, test, vi } from "vitest";
import type { Transfer } from "./api";
import { PlanDialog } from "./PlanDialog";

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

const TRANSFER: Transfer = {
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
  warnings: [],
};

const DELETION = { ...TRANSFER, deleted: 2 };

function harmfulDryRun(query: URLSearchParams, tag: string): Response {
  if (query.get("allow") === "delete") return Response.json(DELETION, { headers: { ETag: tag } });
  const harms = [{ harm: "delete", detail: "Deletes all.", items: ["a.yml"], applications: [] }];
  return Response.json(
    { code: "harmful-change", harms, allow: "delete", transfer: DELETION },
    { status: 409 },
  );
}

function preview(status: number, body: object) {
  open(() => Response.json(body, { status }));
}

/** Opens the dialog of an import, whose requests the function answers. */
function open(answer: (query: URLSearchParams, headers: Headers) => Response) {
  vi.stubGlobal("fetch", ({ url }: Request, { headers }: { headers: Headers }) => {
    const { pathname, searchParams } = new URL(url);
    return Promise.resolve(
      pathname.endsWith("/import")
        ? answer(searchParams, headers)
        : Response.json({ namespaces: [] }),
    );
  });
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
  preview(200, { ...TRANSFER, warnings: ["Contains drafts."] });
  expect(await screen.findAllByText("Contains drafts.")).toHaveLength(1);
});

const action = () => screen.getByRole<HTMLButtonElement>("button", { name: "Change 2 items" });
const checkbox = (name: RegExp) => screen.findByRole<HTMLInputElement>("checkbox", { name });

test("shows the verdict with the preview, and writes that plan once it is allowed", async () => {
  const writes: unknown[] = [];
  open((query, headers) => {
    if (query.has("dryRun")) return harmfulDryRun(query, '"7"');
    writes.push([query.get("allow"), headers.get("If-Match")]);
    return Response.json(DELETION);
  });
  const allow = await checkbox(/Allow delete/);
  expect(screen.getByRole("status").textContent).toContain("2 deleted");
  expect(action().disabled).toBe(true);
  await userEvent.keyboard("{Control>}s{/Control}");
  expect(writes).toEqual([]);
  await userEvent.click(allow);
  await userEvent.click(action());
  await expect.poll(() => writes).toEqual([["delete", '"7"']]);
});

test("a new preview starts without ticks, even if it looks the same", async () => {
  let revision = 7;
  open((query) =>
    query.has("dryRun")
      ? harmfulDryRun(query, `"${revision++}"`)
      : Response.json({}, { status: 412 }),
  );
  await userEvent.click(await checkbox(/Allow delete/));
  await userEvent.click(action());
  await screen.findByText("Items changed after this preview");
  await expect.poll(async () => (await checkbox(/Allow delete/)).checked).toBe(false);
  expect(action().disabled).toBe(true);
});

test("a preview whose check did not finish can be checked again", async () => {
  let isBusy = true;
  open((query) =>
    isBusy && query.get("allow") !== "break"
      ? Response.json({ code: "check-incomplete", detail: "Too busy." }, { status: 503 })
      : Response.json(DELETION),
  );
  await checkbox(/Allow break/);
  expect(action().disabled).toBe(true);
  isBusy = false;
  await userEvent.click(screen.getByRole("button", { name: "Try again" }));
  await expect.poll(() => action().disabled).toBe(false);
  expect(screen.queryByRole("region", { name: "Harms" })).toBeNull();
});

test("a change aborts a running rollout only once the user has confirmed that", async () => {
  const steps = [{ name: "cart.yml", action: "delete", abortsRollout: true }];
  preview(200, { ...DELETION, steps });
  const abort = await checkbox(/Abort the running rollout of cart.yml/);
  expect(action().disabled).toBe(true);
  await userEvent.click(abort);
  await expect.poll(() => action().disabled).toBe(false);
});

test("says that nothing was published without a quorum, and can try again", async () => {
  let response = () =>
    Response.json({ code: "unavailable", detail: "No leader." }, { status: 503 });
  open(() => response());
  await screen.findByText("Nothing was published");
  response = () => Response.json(DELETION);
  await userEvent.click(screen.getByRole("button", { name: "Try again" }));
  const publish = await screen.findByRole("button", { name: "Change 2 items" });
  expect(publish).toHaveProperty("disabled", false);
});
