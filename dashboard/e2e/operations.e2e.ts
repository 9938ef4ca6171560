import { TestEnvironment } from "./environment";

TestEnvironment.share({
  overview: () => import("./overview.suite"),
  outages: () => import("./outages.suite"),
  requests: () => import("./requests.suite"),
  rollouts: () => import("./rollouts.suite"),
  delivery: () => import("./delivery.suite"),
  webhooks: () => import("./webhooks.suite"),
  controls: () => import("./controls.suite"),
  services: () => import("./services.suite"),
});
