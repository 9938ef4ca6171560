import { Button, Label, type LabelProps } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { Link } from "react-router";
import { call } from "../api/http";
import { serviceAddress } from "../ui/addresses";
import { FormDialog } from "../ui/FormDialog";
import { notify } from "../ui/notices";
import { AUTHOR } from "../ui/stored";
import { RelativeTime } from "../ui/time";
import { showWarnings } from "../ui/warnings";
import { timeOf, type TimelineEvent } from "./api";

const COLORS: Partial<Record<TimelineEvent["kind"], LabelProps["color"]>> = {
  outage: "red",
  weights: "orange",
  drain: "orange",
  maintenance: "orange",
  recovery: "green",
};

/** An entry of the timeline that is no change of files: an outage, a deployment or an action. */
export function EventEntry({ namespace, event }: { namespace: string; event: TimelineEvent }) {
  const { kind, at, actor, service, summary, revision, mayUndo } = event;
  const [isUndoing, setUndoing] = useState(false);
  return (
    <li>
      <div className="application-heading">
        <time dateTime={at}>{timeOf(event)}</time>
        <Label isCompact color={COLORS[kind] ?? "grey"}>
          {kind}
        </Label>
        {service !== undefined && <Link to={serviceAddress(namespace, service)}>{service}</Link>}
        <b className="muster-message">{summary}</b>
        <span className="muster-spacer" />
        {mayUndo && (
          <Button size="sm" variant="secondary" onClick={() => setUndoing(true)}>
            Undo
          </Button>
        )}
      </div>
      <p className="muster-subtle">
        <RelativeTime at={at} />
        {actor !== undefined && ` by ${actor}`}
        {revision !== undefined && ` · revision ${revision}`}
      </p>
      <Values event={event} />
      {isUndoing && revision !== undefined && (
        <UndoDialog
          namespace={namespace}
          event={event}
          revision={revision}
          onClose={() => setUndoing(false)}
        />
      )}
    </li>
  );
}

function Values({ event: { before, after } }: { event: TimelineEvent }) {
  if (before === undefined) return null;
  return (
    <p className="muster-message">
      From <code>{before}</code> to <code>{after}</code>
    </p>
  );
}

function UndoDialog({
  namespace,
  event,
  revision,
  onClose,
}: {
  namespace: string;
  event: TimelineEvent;
  revision: number;
  onClose: () => void;
}) {
  const client = useQueryClient();
  const undo = useMutation({
    mutationFn: () =>
      call("POST", "namespaces/{namespace}/timeline/{number}/undo", {
        path: { namespace, number: revision },
        query: { author: AUTHOR.get() },
      }),
    onSuccess: ({ data }) => {
      showWarnings(data);
      notify(`Revision ${revision} is undone`);
      onClose();
    },
    onSettled: () => client.invalidateQueries({ queryKey: ["applications", "timeline"] }),
  });
  return (
    <FormDialog
      title={`Undo revision ${revision}`}
      action="Undo"
      mutation={undo}
      onSubmit={() => undo.mutate()}
      onClose={onClose}
    >
      <p className="muster-message">
        {event.service ?? namespace}: {event.summary}
      </p>
      <Values event={event} />
      {event.kind === "maintenance" && <p>This ends the host's maintenance in all namespaces.</p>}
    </FormDialog>
  );
}
