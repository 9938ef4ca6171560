import { TestEnvironment } from "./environment";

TestEnvironment.share({
  configs: () => import("./configs.suite"),
  item: () => import("./item.suite"),
  keyboard: () => import("./keyboard.suite"),
  changes: () => import("./changes.suite"),
  applications: () => import("./applications.suite"),
  traffic: () => import("./traffic.suite"),
  harms: () => import("./harms.suite"),
  sources: () => import("./sources.suite"),
});
