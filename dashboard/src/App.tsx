import { createHashRouter } from "react-router";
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
import { UnknownRoute } from "./shell/UnknownRoute";
import { ErrorPage } from "./shell/ErrorPage";
import { Shell } from "./shell/Shell";
import { UnsavedGuard } from "./ui/unsaved";

/**
 * Pages are loaded lazily. Hash routing works under any proxy path prefix, and keeps page URLs from
 * colliding with API paths.
 */
export const router = createHashRouter([
  {
    element: (
      <>
        <Shell />
        <UnsavedGuard />
      </>
    ),
    errorElement: <ErrorPage />,
    children: [
      {
        // A page that fails is replaced by the error page, while the shell stays.
        errorElement: <ErrorPage />,
        children: [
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
          { path: "*", element: <UnknownRoute /> },
        ],
      },
    ],
  },
]);
