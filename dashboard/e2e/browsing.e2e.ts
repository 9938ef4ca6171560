import { TestEnvironment } from "./environment";

TestEnvironment.share({
  configs: () => import("./configs.suite"),
  keyboard: () => import("./keyboard.suite"),
  traffic: () => import("./traffic.suite"),
  sources: () => import("./sources.suite"),
  delivery: () => import("./delivery.suite"),
  webhooks: () => import("./webhooks.suite"),
  services: () => import("./services.suite"),
});
