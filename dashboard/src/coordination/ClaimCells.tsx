import { Button } from "@patternfly/react-core";
import { Td } from "@patternfly/react-table";
import { formatCount } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import type { Claim, ReleaseHandler } from "./sync";

/** Shows the owner of a claim (a hold or a queued request), with a link to its session. */
export function ClaimOwner({
  claim: { owner, session },
}: {
  claim: Pick<Claim, "owner" | "session">;
}) {
  return (
    <>
      {owner !== "" && <div>{owner}</div>}
      <SessionLink id={session} />
    </>
  );
}

/** The mode of a claim, or its number of permits. */
export function ClaimMode({ claim: { mode, permits } }: { claim: Claim }) {
  if (permits !== undefined) return formatCount(permits, "permit");
  return mode === "read" ? "shared" : "exclusive";
}

/** The trailing cells that the holder and waiter tables share. */
export function SharedClaimCells({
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
        <RelativeTime at={claim.sinceMillis} />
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
