import type { RouteObject } from "react-router";

export const routes: RouteObject[] = [
  {
    path: "ns/:namespace/webhooks",
    lazy: async () => ({ Component: (await import("./WebhooksPage")).WebhooksPage }),
  },
  {
    path: "ns/:namespace/webhooks/:name",
    lazy: async () => ({ Component: (await import("./DeliveriesPage")).DeliveriesPage }),
  },
];
