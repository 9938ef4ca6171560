import { Button, Checkbox, Label, type LabelProps } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useId, useState } from "react";
import { Link } from "react-router";
import { requestAddress } from "../ui/addresses";
import { FormDialog } from "../ui/FormDialog";
import { formatCount, formatNumber } from "../ui/numbers";
import { protocolName } from "../ui/Software";
import { useDeleteBridge, type Bridge } from "./api";
import { BridgeProblems } from "./BridgeProblems";
import { copiesOf, isRegion, lagOf, lossOf } from "./summary";

const COLORS: Readonly<Record<string, LabelProps["color"]>> = {
  synced: "green",
  incomplete: "orange",
  paused: "orange",
  rejected: "orange",
  blocked: "orange",
  halted: "red",
  failing: "red",
  failed: "red",
};

function StateLabel({ state }: { state: string }) {
  return (
    <Label isCompact color={COLORS[state] ?? "blue"}>
      {state.replace("-", " ")}
    </Label>
  );
}

/** A namespace's bridges, followed by their errors. */
export function BridgeTable({
  namespace,
  bridges,
  canEdit,
}: {
  namespace: string;
  bridges: readonly Bridge[];
  canEdit: boolean;
}) {
  const [deleting, setDeleting] = useState<Bridge>();
  const showsLag = bridges.some(isRegion);
  return (
    <>
      <Table aria-label="Bridges" variant="compact" gridBreakPoint="grid-md">
        <Thead>
          <Tr>
            <Th>Bridge</Th>
            <Th>Registry</Th>
            <Th modifier="nowrap">Services</Th>
            <Th>Instances</Th>
            <Th>Copies</Th>
            <Th>Configuration</Th>
            {showsLag && <Th>Lag</Th>}
            {canEdit && <Th screenReaderText="Actions" />}
          </Tr>
        </Thead>
        <Tbody>
          {bridges.map((bridge) => (
            <Tr key={bridge.name}>
              <Td dataLabel="Bridge">{bridge.name}</Td>
              <Td dataLabel="Registry" modifier="breakWord">
                <div>
                  {protocolName(bridge.type)}{" "}
                  <span className="muster-subtle">
                    {bridge.url || "this cluster"}
                    {bridge.remoteNamespace && `, namespace ${bridge.remoteNamespace}`}
                    {bridge.caCertificate && ", private CA"}
                  </span>
                </div>
              </Td>
              <Td dataLabel="Services" modifier="breakWord">
                {bridge.services.includes("*") ? "all" : bridge.services.join(", ")}
              </Td>
              <Td dataLabel="Instances">
                <div>
                  <StateLabel state={bridge.status.state} />
                </div>
              </Td>
              <Td dataLabel="Copies">{copiesOf(bridge)}</Td>
              <Td dataLabel="Configuration">
                <ConfigState namespace={namespace} config={bridge.status.config} />
              </Td>
              {showsLag && <Td dataLabel="Lag">{lagOf(bridge)}</Td>}
              {canEdit && (
                <Td>
                  <Button
                    variant="link"
                    isInline
                    isDanger
                    aria-label={`Delete ${bridge.name}`}
                    onClick={() => setDeleting(bridge)}
                  >
                    Delete
                  </Button>
                </Td>
              )}
            </Tr>
          ))}
        </Tbody>
      </Table>
      {bridges.map((bridge) => (
        <BridgeProblems key={bridge.name} bridge={bridge} />
      ))}
      {deleting && (
        <DeleteDialog
          namespace={namespace}
          bridge={deleting}
          onClose={() => setDeleting(undefined)}
        />
      )}
    </>
  );
}

function ConfigState({
  namespace,
  config,
}: {
  namespace: string;
  config: Bridge["status"]["config"];
}) {
  if (config === undefined) return <span className="muster-subtle">not followed</span>;
  return (
    <div>
      <StateLabel state={config.state} /> {formatCount(config.keys, "key")}
      {config.pending > 0 && `, ${formatNumber(config.pending)} pending`}{" "}
      {config.request !== undefined && (
        <Link to={requestAddress(namespace, config.request)}>request {config.request}</Link>
      )}
    </div>
  );
}

function DeleteDialog({
  namespace,
  bridge,
  onClose,
}: {
  namespace: string;
  bridge: Bridge;
  onClose: () => void;
}) {
  const { name, status } = bridge;
  const id = useId();
  const [force, setForce] = useState(false);
  const [seen] = useState(bridge);
  const remove = useDeleteBridge(namespace, seen);
  return (
    <FormDialog
      title={`Delete bridge ${name}?`}
      action="Delete"
      isDanger
      mutation={remove}
      onSubmit={() => remove.mutate(force, { onSuccess: onClose })}
      onClose={onClose}
    >
      <p>
        {lossOf(bridge)}
        {status.config && " Configuration items stay, and are no longer updated."}
      </p>
      {!["synced", "incomplete"].includes(status.state) && (
        <Checkbox
          id={id}
          label="Leave the copies on the other side"
          description="Use this if the other side no longer runs."
          isChecked={force}
          onChange={(_, isChecked) => setForce(isChecked)}
        />
      )}
    </FormDialog>
  );
}
