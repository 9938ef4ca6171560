import { Button, Title } from "@patternfly/react-core";
import { Link } from "react-router";
import { CurlLine } from "../ui/EmptyHelp";

const STEPS = [
  [
    "Create a namespace",
    "A namespace groups configs and services, typically for one team or environment.",
    "curl -X PUT $api/namespaces/shop",
  ],
  [
    "Publish a configuration",
    "Watching applications receive it immediately. Each change is recorded as a release.",
    "curl -X PUT $api/namespaces/shop/configs/checkout/application.yaml --data-binary 'payment: card'",
  ],
  [
    "Register a service",
    "Clients can discover the instance for as long as it sends heartbeats.",
    `curl -X PUT $api/namespaces/shop/services/cart/instances/cart-1 -H 'Content-Type: application/json' -d '{"address":"10.0.0.1","port":8080}'`,
  ],
] as const;

/** Shows the first steps for an empty cluster. */
export function Welcome() {
  return (
    <section className="overview-welcome">
      <div className="overview-title">
        <Title headingLevel="h2" size="xl">
          Welcome to Muster
        </Title>
        <Button
          variant="primary"
          component={(properties) => <Link {...properties} to="/namespaces" />}
        >
          Create namespace
        </Button>
      </div>
      <p className="muster-subtle">The cluster is ready. Get started in three steps:</p>
      <ol>
        {STEPS.map(([title, reason, command]) => (
          <li key={title}>
            <strong>{title}</strong>
            <p className="muster-subtle">{reason}</p>
            <CurlLine command={command} />
          </li>
        ))}
      </ol>
    </section>
  );
}
