import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, fireEvent, render, screen } from "@testing-library/react";
import { afterEach, expect, test, vi } from "vitest";
import { SettingsTab } from "./SettingsTab";

vi.mock("./api", async (original) => ({ ...(await original()), useCanOnService: () => true }));

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

const WAIT = { timeout: 10_000 };
const stored = {
  owner: "",
  description: "",
  metadata: {},
  protectionThreshold: 0.5,
  protectionMaxSeconds: 600,
  failoverBelow: 3,
  weights: [],
  revision: 7,
};

/** Enters a value and clicks Save. Returns the bodies of the writes, which the server rejects. */
async function save(value: string, label = /Fail over below/, settings = stored) {
  const sent: unknown[] = [];
  vi.stubGlobal("fetch", async (request: Request) => {
    if (request.method === "GET") return Response.json(settings);
    sent.push(await request.json());
    return Response.json({ code: "limit-exceeded", detail: "Too many." }, { status: 400 });
  });
  render(
    <QueryClientProvider client={new QueryClient()}>
      <SettingsTab name={{ namespace: "shop", service: "cart" }} />
    </QueryClientProvider>,
  );
  fireEvent.change(await screen.findByLabelText(label, {}, WAIT), { target: { value } });
  fireEvent.click(screen.getByText("Save"));
  return sent;
}

test.each(["", "-1", "1.5"])("does not save '%s' as the failover limit", async (value) => {
  await save(value);
  expect(screen.getByText("Save").closest("button")?.disabled).toBe(true);
  expect(screen.getByLabelText(/Fail over below/).getAttribute("aria-invalid")).toBe("true");
});

test("sends a failover limit of 0, and keeps it if the server refuses", async () => {
  const sent = await save("0");
  await screen.findByText(/Too many/, {}, WAIT);
  expect(sent).toMatchObject([{ failoverBelow: 0 }]);
  expect(sent[0]).not.toHaveProperty("protectionThreshold");
  expect(screen.getByLabelText(/Fail over below/)).toHaveProperty("value", "0");
});

test("a threshold of 50 restores the default, and no rounded setting is sent with it", async () => {
  const changed = { ...stored, protectionThreshold: 1, protectionMaxSeconds: 100 };
  const sent = await save("50", /Protection threshold/, changed);
  await screen.findByText(/Too many/, {}, WAIT);
  expect(sent).toEqual([{ protectionThreshold: null }]);
});
