import "@patternfly/react-core/dist/styles/base.css";
import "./app.css";
import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { RouterProvider } from "react-router/dom";
import { LiveStream } from "./api/live";
import { createQueryClient, refetchOnChanges } from "./api/queries";
import { router } from "./App";
import { initTheme } from "./shell/theme";
import { LiveContext } from "./ui/live";
import { dismissFailures } from "./ui/notices";

initTheme();
const stream = new LiveStream();
const client = createQueryClient();
refetchOnChanges(client, stream);
client.getMutationCache().subscribe(({ type }) => type === "added" && dismissFailures());

const root = document.getElementById("root");
if (root === null) throw new Error("index.html has no #root element");
createRoot(root).render(
  <StrictMode>
    <QueryClientProvider client={client}>
      <LiveContext value={stream}>
        <RouterProvider router={router} />
      </LiveContext>
    </QueryClientProvider>
  </StrictMode>,
);
