import { Alert } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { useFailoverCheck, useSuperseded, type Bridge } from "./api";
import { Problems } from "./BridgeProblems";

type OldPrimary = NonNullable<Bridge["status"]["oldPrimary"]>;

const OLD_PRIMARY: Readonly<Record<OldPrimary["state"], string>> = {
  superseded: "refuses changes",
  following: "is a standby",
  resumed: "accepts changes, because an operator has resumed them",
  writable: "still accepts changes, because it cannot be told",
  unreachable: "cannot be read",
};

/** Says whether a standby can fail over now or, after its promotion, what the old primary does. */
export function Failover({ namespace, bridge }: { namespace: string; bridge: Bridge }) {
  const { config, oldPrimary } = bridge.status;
  if (oldPrimary) return <Promoted name={bridge.name} primary={oldPrimary} />;
  return config && <Readiness namespace={namespace} name={bridge.name} />;
}

function Readiness({ namespace, name }: { namespace: string; name: string }) {
  const check = useFailoverCheck(namespace, name);
  return (
    <Loaded query={check}>
      {({ ready, gaps }) =>
        ready ? (
          <Alert isInline component="p" variant="success" title={`${name}: ready to fail over`}>
            To cut over to this region, run{" "}
            <code className="muster-command">
              muster -n {namespace} bridge cut-over {name} --all
            </code>
          </Alert>
        ) : (
          <Problems
            title={`${name}: not ready to fail over`}
            lines={gaps.map((gap) => `${`${gap.kind} ${gap.name}`.trim()}: ${gap.detail}`)}
          />
        )
      }
    </Loaded>
  );
}

function Promoted({ name, primary }: { name: string; primary: OldPrimary }) {
  const { state, differences, differenceCount } = primary;
  return (
    <>
      <Alert
        isInline
        component="p"
        variant={state === "superseded" || state === "following" ? "info" : "warning"}
        title={`${name}: this region has taken over, and the old primary ${OLD_PRIMARY[state]}`}
      />
      <Problems
        title={`${name}: ${formatCount(differenceCount, "item")} changed there, but not here`}
        lines={differences}
        total={differenceCount}
      />
    </>
  );
}

/** Warns in an old primary, which need not have a bridge of its own. */
export function Superseded({ namespace }: { namespace: string }) {
  return (
    useSuperseded(namespace).data === true && (
      <Alert isInline component="p" variant="warning" title="This namespace refuses changes">
        Its standby has taken over. Let this region follow that one, or run{" "}
        <code className="muster-command">muster -n {namespace} bridge resume-writes</code>
      </Alert>
    )
  );
}
