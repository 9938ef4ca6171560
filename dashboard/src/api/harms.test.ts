import { expect, test, vi } from "vitest";
import { checkedDryRun } from "./harms";
import { ApiProblem } from "./http";

const EMPTY = { harm: "empty", detail: "", items: ["cart.yaml"], applications: [] };
const INCOMPLETE = new ApiProblem(503, "check-incomplete", "Too busy.");

test("a harmless dry run is sent once, and has no verdict", async () => {
  const send = vi.fn(() => Promise.resolve("plan"));
  expect(await checkedDryRun(send)).toEqual({ result: "plan", verdict: undefined });
  expect(send.mock.calls).toEqual([[undefined]]);
});

test("a dry run collects its refusals until it has a result", async () => {
  const send = vi
    .fn<(allow: string | undefined) => Promise<string>>()
    .mockRejectedValueOnce(INCOMPLETE)
    .mockRejectedValueOnce(
      new ApiProblem(409, "harmful-change", "", { harms: [EMPTY], allow: "break,empty" }),
    )
    .mockResolvedValue("plan");
  expect(await checkedDryRun(send)).toEqual({
    result: "plan",
    verdict: { harms: [EMPTY], incomplete: "Too busy.", allow: "break,empty" },
  });
  expect(send.mock.calls).toEqual([[undefined], ["break"], ["break,empty"]]);
});

test("an incomplete check is skipped with the harms that the server names", async () => {
  const send = vi
    .fn<(allow: string | undefined) => Promise<string>>()
    .mockRejectedValueOnce(new ApiProblem(503, "check-incomplete", "", { allow: "break,drop" }))
    .mockResolvedValue("plan");
  await checkedDryRun(send);
  expect(send.mock.calls).toEqual([[undefined], ["break,drop"]]);
});

test("a dry run fails if allowing does not help", async () => {
  const send = vi.fn(() => Promise.reject(INCOMPLETE));
  await expect(checkedDryRun(send)).rejects.toBe(INCOMPLETE);
  expect(send).toHaveBeenCalledTimes(2);
});
