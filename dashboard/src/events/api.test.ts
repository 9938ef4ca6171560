import { QueryClientProvider } from "@tanstack/react-query";
import { act, renderHook } from "@testing-library/react";
import { createElement, type ReactNode } from "react";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createQueryClient } from "../api/queries";
import { useAudit, useAuditCheck } from "./api";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function render<T>(hook: () => T) {
  const client = createQueryClient();
  const wrapper = ({ children }: { children: ReactNode }) =>
    createElement(QueryClientProvider, { client }, children);
  return renderHook(hook, { wrapper }).result;
}

const advance = (millis: number) => act(() => vi.advanceTimersByTimeAsync(millis));

const NO_FILTER = { who: "", action: "", subject: "", outcome: "", kind: "", since: "", until: "" };

test("filters the audit log by whole local days", async () => {
  const page = JSON.stringify({ records: [], silentNodes: [] });
  const send = vi.fn<(request: Request) => Promise<Response>>(() =>
    Promise.resolve(new Response(page)),
  );
  vi.stubGlobal("fetch", send);
  render(() => useAudit({ ...NO_FILTER, since: "2027-01-30", until: "2027-01-31" }));
  await advance(0);
  const query = new URL(send.mock.calls[0]?.[0].url ?? "").searchParams;
  expect(query.get("since")).toBe(new Date(2027, 0, 30).toISOString());
  expect(query.get("until")).toBe(new Date(2027, 0, 31, 23, 59, 59, 999).toISOString());
});

test("polls the audit log until the user loads older pages", async () => {
  const page = JSON.stringify({ records: [], silentNodes: [], next: "older" });
  const send = vi.fn(() => Promise.resolve(new Response(page)));
  vi.stubGlobal("fetch", send);
  const audit = render(() => useAudit(NO_FILTER));
  await advance(15_000);
  expect(send).toHaveBeenCalledTimes(2);
  await act(() => audit.current.fetchNextPage());
  expect(send).toHaveBeenCalledTimes(3);
  await advance(60_000);
  expect(send).toHaveBeenCalledTimes(3);
});

test("the integrity check waits a full minute and is not retried", async () => {
  const send = vi.fn(
    (_: string, { signal }: RequestInit) =>
      new Promise<Response>((done, fail) => {
        signal?.addEventListener("abort", () => fail(new Error("aborted")));
        setTimeout(() => done(new Response("{}", { status: 503 })), 60_000);
      }),
  );
  vi.stubGlobal("fetch", send);
  const check = render(useAuditCheck);
  const checked = check.current.refetch();
  await advance(120_000);
  expect((await checked).error?.status).toBe(503);
  expect(send).toHaveBeenCalledTimes(1);
});
