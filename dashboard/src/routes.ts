import type { RouteObject } from "react-router";
import { routes as access } from "./access/routes";
import { routes as applications } from "./applications/routes";
import { routes as clients } from "./clients/routes";
import { routes as cluster } from "./cluster/routes";
import { routes as configs } from "./configs/routes";
import { routes as coordination } from "./coordination/routes";
import { routes as events } from "./events/routes";
import { routes as inbox } from "./inbox/routes";
import { routes as migration } from "./migration/routes";
import { routes as overview } from "./overview/routes";
import { routes as search } from "./search/routes";
import { routes as services } from "./services/routes";
import { routes as sessions } from "./sessions/routes";
import { routes as sources } from "./sources/routes";
import { routes as tree } from "./tree/routes";
import { routes as webhooks } from "./webhooks/routes";

/** The pages of all features. The browser tests read this list too, and must reach each page. */
export const routes: RouteObject[] = [
  ...overview,
  ...inbox,
  ...search,
  ...applications,
  ...configs,
  ...sources,
  ...services,
  ...migration,
  ...coordination,
  ...webhooks,
  ...tree,
  ...sessions,
  ...clients,
  ...cluster,
  ...access,
  ...events,
];
