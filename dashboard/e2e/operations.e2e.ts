import { TestEnvironment } from "./environment";

TestEnvironment.share({
  overview: () => import("./overview.suite"),
  outages: () => import("./outages.suite"),
  requests: () => import("./requests.suite"),
  rollouts: () => import("./rollouts.suite"),
  controls: () => import("./controls.suite"),
});
