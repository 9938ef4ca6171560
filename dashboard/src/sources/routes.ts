import type { RouteObject } from "react-router";

export const routes: RouteObject[] = [
  {
    path: "ns/:namespace/source",
    lazy: async () => ({ Component: (await import("./SourcePage")).SourcePage }),
  },
];
