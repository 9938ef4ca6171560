import type { RouteObject } from "react-router";

const list = async () => ({ Component: (await import("./CoordinationPage")).CoordinationPage });

export const routes: RouteObject[] = [
  { path: "ns/:namespace/coordination", lazy: list },
  { path: "ns/:namespace/coordination/:kind", lazy: list },
  {
    path: "ns/:namespace/coordination/:kind/:name",
    lazy: async () => ({ Component: (await import("./PrimitivePage")).PrimitivePage }),
  },
];
