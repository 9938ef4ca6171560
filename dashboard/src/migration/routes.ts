import type { RouteObject } from "react-router";

export const routes: RouteObject[] = [
  {
    path: "ns/:namespace/migration",
    lazy: async () => ({ Component: (await import("./MigrationPage")).MigrationPage }),
  },
];
