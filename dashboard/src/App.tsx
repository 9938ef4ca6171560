import { createHashRouter } from "react-router";
import { routes as access } from "./access/routes";
import { routes as applications } from "./applications/routes";
import { routes as clients } from "./clients/routes";
import { routes as cluster } from "./cluster/routes";
import { routes as configs } from "./configs/routes";
import { routes as coordination } from "./coordination/routes";
import { routes as effective } from "./effective/routes";
import { routes as events } from "./events/routes";
import { routes as overview } from "./overview/routes";
import { routes as services } from "./services/routes";
import { routes as sessions } from "./sessions/routes";
import { routes as tree } from "./tree/routes";
import { Elsewhere } from "./shell/Elsewhere";
import { Lost } from "./shell/Lost";
import { Shell } from "./shell/Shell";

/**
 * Each screen is loaded when somebody goes there. The addresses are behind the `#`: so the page
 * works under any path that a proxy gives it, and no path of the API is ever taken for a screen.
 */
export const router = createHashRouter([
  {
    element: <Shell />,
    errorElement: <Lost />,
    children: [
      {
        // A screen that fails leaves what is around it.
        errorElement: <Lost />,
        children: [
          ...overview,
          ...applications,
          ...configs,
          ...effective,
          ...services,
          ...coordination,
          ...tree,
          ...sessions,
          ...clients,
          ...cluster,
          ...access,
          ...events,
          { path: "*", element: <Elsewhere /> },
        ],
      },
    ],
  },
]);
