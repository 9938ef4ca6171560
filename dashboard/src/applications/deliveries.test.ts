import { expect, test } from "vitest";
import { deliveriesOf } from "./deliveries";

test("a client that needs a restart still runs its earlier revision", () => {
  const reported = "2026-01-01T00:00:00Z";
  const earlier = [{ revision: 7, result: "applied", reported }];
  const report = {
    client: "cart",
    revision: 9,
    result: "needs-restart",
    behind: false,
    reported,
    earlier,
  };
  const deliveries = deliveriesOf([{ name: "a.yaml", ofRollout: 9, reports: [report] }]);
  expect(deliveries.get("cart")).toMatchObject({ status: "needs restart", revision: 7 });
});
