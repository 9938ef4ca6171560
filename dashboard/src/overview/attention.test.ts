import { expect, test } from "vitest";
import type { FailingService, StalledRollout } from "./api";
import { concernsOf } from "./attention";

function rollout(name: string, state: string, more: object = {}): StalledRollout {
  return { namespace: "shop", rollout: { name, state, ...more } } as StalledRollout;
}

function service(name: string, passing: number, drained?: number): FailingService {
  return { namespace: "shop", name, instances: 3, passing, drained } as FailingService;
}

test("lists each cause once, the worst first, with its applications", () => {
  const rejected = {
    ...{ namespace: "shop", item: "db.yml", revision: 7, applications: ["cart"] },
    ...{ processCount: 2, client: "cart@1", failure: "no pool" },
  };
  const concerns = concernsOf(
    [rejected],
    [
      rollout("till.yml", "paused"),
      rollout("search.yml", "running", { waiting: true, why: "Restart one instance of search" }),
      rollout("a.yml", "halted", { request: 7, why: "a-1 failed" }),
      rollout("b.yml", "halted", { request: 7, why: "a-1 failed" }),
    ],
    [service("web", 2), service("resting", 0, 3), service("mail", 0)],
    (_, item) => [item.replace(".yml", "")],
  );
  expect(concerns.map((each) => [each.status, each.applications.join(), each.reason])).toEqual([
    ["rejecting", "cart", "Rejected by 2 processes. cart@1: no pool"],
    ["halted", "a,b", "a-1 failed"],
    ["waiting", "search", "Restart one instance of search"],
    ["unhealthy", "mail", "No healthy instances."],
    ["unhealthy", "web", "1 of 3 instances unhealthy."],
    ["paused", "till", "An operator can resume or abort the rollout."],
  ]);
  expect(concerns[1]?.subject.to).toBe("/ns/shop/changes/7");
});
