import { TestEnvironment } from "./environment";

TestEnvironment.share({
  item: () => import("./item.suite"),
  changes: () => import("./changes.suite"),
  applications: () => import("./applications.suite"),
  harms: () => import("./harms.suite"),
});
