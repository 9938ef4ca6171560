import type { RouteObject } from "react-router";

export const routes: RouteObject[] = [
  {
    path: "ns/:namespace/migration",
    lazy: async () => ({ Component: (await import("./MigrationPage")).MigrationPage }),
  },
  {
    path: "ns/:namespace/regions",
    lazy: async () => ({ Component: (await import("./RegionsPage")).RegionsPage }),
  },
];
