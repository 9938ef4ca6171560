import type { RouteObject } from "react-router";

export const routes: RouteObject[] = [
  {
    path: "ns/:namespace/applications",
    lazy: async () => ({ Component: (await import("./ApplicationsPage")).ApplicationsPage }),
  },
  {
    path: "ns/:namespace/applications/*",
    lazy: async () => ({ Component: (await import("./ApplicationPage")).ApplicationPage }),
  },
  {
    path: "ns/:namespace/timeline",
    lazy: async () => ({ Component: (await import("./TimelinePage")).TimelinePage }),
  },
  {
    path: "ns/:namespace/effective",
    lazy: async () => ({ Component: (await import("./EffectiveRedirect")).EffectiveRedirect }),
  },
];
