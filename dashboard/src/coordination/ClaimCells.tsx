import { Button } from "@patternfly/react-core";
import { Td } from "@patternfly/react-table";
import { counted } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { When } from "../ui/time";
import type { Claim, ReleaseHandler } from "./sync";

/** Who it is: what the owner of the session is called, and the way to the session. */
export function Who({ claim: { owner, session } }: { claim: Pick<Claim, "owner" | "session"> }) {
  return (
    <>
      {owner !== "" && <div>{owner}</div>}
      <SessionLink id={session} />
    </>
  );
}

/** How a session holds something, or wants to. */
export function How({ claim: { mode, permits } }: { claim: Claim }) {
  if (permits !== undefined) return counted(permits, "permit");
  return mode === "read" ? "shared" : "exclusive";
}

/** What the tables of holders and of those who wait end with. */
export function LastCells({
  claim,
  action,
  onRelease,
}: {
  claim: Claim;
  action: string;
  onRelease: ReleaseHandler;
}) {
  return (
    <>
      <Td dataLabel="Note" modifier="breakWord">
        {claim.note ?? <span className="muster-subtle">–</span>}
      </Td>
      <Td dataLabel="Since">
        <When at={claim.sinceMillis} />
      </Td>
      <Td isActionCell>
        {onRelease && (
          <Button variant="link" isDanger isInline onClick={() => onRelease(claim)}>
            {action}
          </Button>
        )}
      </Td>
    </>
  );
}
