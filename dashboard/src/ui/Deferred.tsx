import { Alert } from "@patternfly/react-core";
import { Component, Suspense, type ReactNode } from "react";
import { isChunkLoadError } from "./chunkErrors";
import { notify } from "./notices";

const TITLE = "Could not load this part of the dashboard";
const ADVICE = "The server was unreachable or has been upgraded. Finish your edits, then reload.";

interface Props {
  /** Shown while the code loads. */
  readonly fallback?: ReactNode;
  /** Closes the child if it is a dialog. Its failure is then a notice. */
  readonly onClose?: () => void;
  readonly children: ReactNode;
}

/** Shows a lazy component. If its code does not load, the page and its unsaved input stay. */
export class Deferred extends Component<Props, { readonly failure?: Error }> {
  override state: { readonly failure?: Error } = {};

  static getDerivedStateFromError(failure: Error) {
    return { failure };
  }

  override componentDidCatch(): void {
    if (this.props.onClose === undefined) return;
    notify(TITLE, "danger", [ADVICE]);
    this.props.onClose();
  }

  override render(): ReactNode {
    const { fallback, onClose, children } = this.props;
    const { failure } = this.state;
    if (failure === undefined) return <Suspense fallback={fallback}>{children}</Suspense>;
    if (!isChunkLoadError(failure)) throw failure;
    return (
      onClose === undefined && (
        <Alert isInline component="p" variant="danger" title={TITLE}>
          {ADVICE}
        </Alert>
      )
    );
  }
}
