import { Button, Card, CardBody, Label, Title } from "@patternfly/react-core";
import TimesIcon from "@patternfly/react-icons/dist/esm/icons/times-icon";
import { Link } from "react-router";
import { Loaded } from "../ui/Loaded";
import { useSidePanel } from "../ui/useSidePanel";
import { useInstance, type InstanceDetail } from "./api";
import type { ServiceName } from "../api/instances";
import { DrainProgress } from "./DrainProgress";
import { HealthTimeline } from "./HealthTimeline";
import { InstanceActions } from "./InstanceActions";
import { HealthChecks } from "./HealthChecks";
import { InstanceStatusLabel } from "../ui/StatusLabel";
import { Registration } from "./Registration";

/** The side panel with an instance's details and actions. */
export function InstancePanel({
  name,
  id,
  onClose,
}: {
  name: ServiceName;
  id: string;
  onClose: () => void;
}) {
  const instance = useInstance(name, id);
  const panel = useSidePanel<HTMLDivElement>(onClose);
  const isMissing = instance.error?.code === "unknown-instance";
  return (
    <Card
      ref={panel}
      component="section"
      isCompact
      className="services-panel"
      aria-label={`Instance ${id}`}
      tabIndex={-1}
    >
      <CardBody>
        <div className="services-panel-head">
          <Title headingLevel="h2" size="lg" className="muster-title">
            {id}
          </Title>
          {!isMissing && instance.data && <InstanceStatusLabel instance={instance.data} />}
          {!isMissing && instance.data?.flapping && (
            <Label isCompact color="orange">
              flapping
            </Label>
          )}
          <span className="muster-spacer" />
          <Button variant="plain" aria-label="Close" icon={<TimesIcon />} onClick={onClose} />
        </div>
        {isMissing ? (
          <p>
            Instance not found.{" "}
            <Link to={`?tab=history&about=${encodeURIComponent(id)}`}>The history</Link> shows when
            and why it went.
          </p>
        ) : (
          <Loaded query={instance}>
            {(detail) => <Detail name={name} instance={detail} onClose={onClose} />}
          </Loaded>
        )}
      </CardBody>
    </Card>
  );
}

function Detail({
  name,
  instance,
  onClose,
}: {
  name: ServiceName;
  instance: InstanceDetail;
  onClose: () => void;
}) {
  return (
    <div className="services-detail">
      <InstanceActions name={name} instance={instance} onDeregistered={onClose} />
      {instance.maintenance !== undefined && (
        <p>
          The host {instance.address} is in maintenance: {instance.maintenance}
        </p>
      )}
      {instance.draining && <DrainProgress name={name} id={instance.id} />}
      <HealthChecks service={name} instance={instance} />
      <HealthTimeline history={instance.history} />
      <Registration instance={instance} />
    </div>
  );
}
