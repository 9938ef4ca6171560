import { Skeleton } from "@patternfly/react-core";
import { lazy, type ComponentProps } from "react";
import { Deferred } from "../Deferred";

const loadDiff = () => import("./DiffView");
const Editor = lazy(async () => {
  const editor = await import("./CodeEditor");
  // Preloads the diff view, in case the server is unreachable when the user publishes.
  loadDiff().catch(() => undefined);
  return editor;
});
const Diff = lazy(loadDiff);

/** {@link Editor}, loaded when it is first shown: CodeMirror is heavy. */
export function Code(props: ComponentProps<typeof Editor>) {
  return (
    <Deferred fallback={<Skeleton height="12rem" screenreaderText="Loading" />}>
      <Editor {...props} />
    </Deferred>
  );
}

/** {@link Diff}, loaded when it is first shown. */
export function CodeDiff(props: ComponentProps<typeof Diff>) {
  return (
    <Deferred fallback={<Skeleton height="12rem" screenreaderText="Loading" />}>
      <Diff {...props} />
    </Deferred>
  );
}
