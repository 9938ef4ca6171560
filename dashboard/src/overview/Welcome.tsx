import { Button, Title, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useState } from "react";
import { Link } from "react-router";
import { API } from "../api/http";
import { CurlLine } from "../ui/EmptyHelp";

const SERVER = new URL("../..", API).href.replace(/\/$/, "");

/** For each kind of client, what to do and the settings or command for it. */
const clientsOf = (namespace: string) =>
  ({
    "Spring Boot": [
      "Add dev.muster:muster-spring-boot-starter, and these lines to application.properties.",
      `spring.application.name=cart\nspring.config.import=muster:\nmuster.url=${SERVER}\nmuster.namespace=${namespace}`,
    ],
    Quarkus: [
      "Add dev.muster:muster-quarkus, and these lines to application.properties.",
      `muster.url=${SERVER}\nmuster.namespace=${namespace}\nmuster.app=cart`,
    ],
    "Spring Cloud Config": [
      "Keep the client, and change its address. The label is the namespace.",
      `spring.application.name=cart\nspring.config.import=configserver:${SERVER}/spring\nspring.cloud.config.label=${namespace}`,
    ],
    HTTP: [
      "Any program can read its merged configuration. The header names the process.",
      `curl -H 'Muster-Client: cart-1' '${API.href}namespaces/${namespace}/effective/cart?as=flat'`,
    ],
  }) as const;

type Client = keyof ReturnType<typeof clientsOf>;

/** Shows how to connect the first application. `existing` is the namespace, once there is one. */
export function Welcome({ existing }: { existing?: string }) {
  const namespace = existing ?? "shop";
  const clients = clientsOf(namespace);
  const [client, setClient] = useState<Client>("Spring Boot");
  const [instruction, settings] = clients[client];
  return (
    <section className="overview-welcome">
      <div className="overview-title">
        <Title headingLevel="h2" size="xl">
          Connect your first application
        </Title>
        {existing === undefined && (
          <Button
            variant="primary"
            component={(properties) => <Link {...properties} to="/namespaces" />}
          >
            Create namespace
          </Button>
        )}
      </div>
      <ol>
        {existing === undefined && (
          <li>
            <strong>Create a namespace</strong>
            <p className="muster-subtle">It holds the applications of one environment.</p>
            <CurlLine command="curl -X PUT $api/namespaces/shop" />
          </li>
        )}
        <li>
          <strong>Publish the application's configuration</strong>
          <p className="muster-subtle">Name the file after the application.</p>
          <CurlLine
            command={`curl -X PUT $api/namespaces/${namespace}/configs/cart.yaml --data-binary 'pool: 8'`}
          />
        </li>
        <li>
          <strong>Start the application</strong>
          <p className="muster-subtle">
            It then appears here with its processes and status. With access control, it also needs a
            token.
          </p>
          <ToggleGroup aria-label="Client" isCompact>
            {(Object.keys(clients) as Client[]).map((name) => (
              <ToggleGroupItem
                key={name}
                text={name}
                isSelected={name === client}
                onChange={() => setClient(name)}
              />
            ))}
          </ToggleGroup>
          <pre className="muster-mono">
            <span className="muster-subtle"># {instruction}</span>
            {`\n${settings}`}
          </pre>
        </li>
      </ol>
    </section>
  );
}
