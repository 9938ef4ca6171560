import { Button } from "@patternfly/react-core";
import { lazy, useEffect, useSyncExternalStore } from "react";
import { Link, useLocation } from "react-router";
import { itemAddress } from "../addresses";
import { Deferred } from "../Deferred";
import { formatNumber } from "../numbers";
import "./pending.css";
import { PENDING, type PendingChange } from "./store";

const loadDialog = () => import("./PendingDialog");
const PendingDialog = lazy(async () => ({ default: (await loadDialog()).PendingDialog }));

const FILES_SHOWN_MAX = 3;

/** Shows each pending change at the bottom of every page, and its dialog. The shell mounts it once. */
export function PendingBar() {
  const changes = useSyncExternalStore(PENDING.subscribe, PENDING.all);
  const inReview = useSyncExternalStore(PENDING.subscribe, PENDING.inReview);
  const { pathname } = useLocation();
  useEffect(() => PENDING.review(undefined), [pathname]);
  const hasChanges = changes.length > 0;
  useEffect(() => {
    // Preloads the dialog, in case the server is unreachable when it is needed.
    if (hasChanges) loadDialog().catch(() => undefined);
  }, [hasChanges]);
  if (!hasChanges) return null;
  const reviewed = changes.find(({ namespace }) => namespace === inReview);
  return (
    <section className="pending-bar" aria-label="Pending change">
      {changes.map((change) => (
        <Summary key={change.namespace} change={change} />
      ))}
      {reviewed && (
        <Deferred onClose={() => PENDING.review(undefined)}>
          <PendingDialog change={reviewed} />
        </Deferred>
      )}
    </section>
  );
}

function Summary({ change: { namespace, drafts, corrects } }: { change: PendingChange }) {
  const more = drafts.length - FILES_SHOWN_MAX;
  return (
    <div>
      <b>
        {corrects ? `Correcting request ${corrects.number}` : "Pending change"} in {namespace}
      </b>
      {drafts.slice(0, FILES_SHOWN_MAX).map(({ item }) => (
        <Link key={item} to={itemAddress(namespace, item)} className="muster-wide">
          {item}
        </Link>
      ))}
      {more > 0 && <span className="muster-wide">and {formatNumber(more)} more</span>}
      <span className="muster-spacer" />
      <Button size="sm" onClick={() => PENDING.review(namespace)}>
        Review change
      </Button>
    </div>
  );
}
