import { createHashRouter } from "react-router";
import { routes } from "./routes";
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
    hydrateFallbackElement: <></>,
    children: [
      {
        // A page that fails is replaced by the error page, while the shell stays.
        errorElement: <ErrorPage />,
        children: [...routes, { path: "*", element: <UnknownRoute /> }],
      },
    ],
  },
]);
