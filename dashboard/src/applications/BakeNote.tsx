import { Button } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { call } from "../api/http";
import { resourceIn, usePermissions } from "../api/permissions";
import { notify } from "../ui/notices";
import { AUTHOR } from "../ui/stored";
import { ServerText } from "../ui/ServerText";
import type { Change } from "./api";

/** The state of a change's bake time, the account of its failures, and the button that ends it. */
export function BakeNote({ namespace, change }: { namespace: string; change: Change }) {
  const { bake, revision, items } = change;
  const client = useQueryClient();
  const { can } = usePermissions();
  const end = useMutation({
    mutationFn: () =>
      call("DELETE", "namespaces/{namespace}/changes/{number}/bake", {
        path: { namespace, number: revision },
        query: { author: AUTHOR.get() },
      }),
    onError: (problem) => notify(`Could not end the bake time: ${problem.message}`, "danger"),
    onSettled: () => client.invalidateQueries({ queryKey: ["applications", "timeline"] }),
  });
  if (bake === undefined) return null;
  const isBaking = bake.state === "baking";
  const mayEnd = items.every(({ name }) => can("publish", resourceIn(namespace, "configs", name)));
  return (
    <p className="muster-message">
      Bake time:{" "}
      <b>
        {isBaking
          ? `until ${new Date(bake.ends).toLocaleTimeString()}`
          : bake.state.replace("-", " ")}
      </b>
      . <ServerText text={bake.why} />{" "}
      {isBaking && mayEnd && (
        <Button isInline variant="link" isDisabled={end.isPending} onClick={() => end.mutate()}>
          End the bake time
        </Button>
      )}
    </p>
  );
}
