import { Button, Content, TextInput, Title } from "@patternfly/react-core";
import CheckCircleIcon from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { Link } from "react-router";
import { resourceIn, usePermissions } from "../../api/permissions";
import { ProblemAlert } from "../../ui/Loaded";
import { CurlLine } from "../../ui/EmptyHelp";
import { INSTANCE, publishSample, registerSample, SAMPLE, saveNamespace } from "./api";

/** The getting-started guide. Each step has a command to copy and a button that runs it. */
export function FirstSteps({
  namespace,
  onNamespace,
}: {
  /** The namespace created in the first step, or "" before that. */
  namespace: string;
  onNamespace: (name: string) => void;
}) {
  const [name, setName] = useState(namespace || "shop");
  const client = useQueryClient();
  const { can } = usePermissions();
  const path = `$api/namespaces/${encodeURIComponent(namespace || name)}`;
  const home = `/ns/${encodeURIComponent(namespace)}`;
  return (
    <div className="config-steps">
      <Content>
        <p>
          Muster stores application configuration and tracks service instances. Get started in three
          steps, using the buttons or the commands.
        </p>
      </Content>
      <FirstStep
        number={1}
        title="Create a namespace"
        action="Create"
        run={async () => {
          await saveNamespace(name, 0);
          onNamespace(name);
          await client.invalidateQueries({ queryKey: ["namespaces"] });
        }}
        isDone={namespace !== ""}
        isReady={name !== "" && can("admin", resourceIn(name))}
        curl={`curl -X PUT ${path}`}
        result={<Link to={`${home}/configs`}>{namespace}</Link>}
        field={
          <TextInput
            aria-label="Namespace name"
            value={name}
            onChange={(_, value) => setName(value)}
          />
        }
      >
        A namespace groups the configuration and services of a product, team or environment.
      </FirstStep>
      <FirstStep
        number={2}
        title="Publish a configuration"
        action="Publish"
        run={() => publishSample(namespace)}
        isReady={namespace !== "" && can("publish", resourceIn(namespace, "configs", SAMPLE.item))}
        curl={`curl -X PUT ${path}/configs/${SAMPLE.item} --data-binary '${SAMPLE.content.trim()}'`}
        result={<Link to={`${home}/configs/${SAMPLE.item}`}>{SAMPLE.item}</Link>}
      >
        Clients are notified of changes, and every change can be rolled back.
      </FirstStep>
      <FirstStep
        number={3}
        title="Register an instance"
        action="Register"
        run={() => registerSample(namespace)}
        isReady={namespace !== "" && can("register", resourceIn(namespace, "services", "cart"))}
        curl={`curl -X PUT ${path}/services/cart/instances/cart-1 -H 'Content-Type: application/json' -d '${JSON.stringify(INSTANCE)}'`}
        result={<Link to={`${home}/services`}>view services</Link>}
      >
        Clients discover instances by service name. This one expires after 60 seconds without a
        heartbeat.
      </FirstStep>
      {namespace !== "" && (
        <Button variant="secondary" onClick={() => onNamespace("")}>
          View all namespaces
        </Button>
      )}
    </div>
  );
}

function FirstStep({
  number,
  title,
  action,
  run,
  isDone = false,
  isReady,
  curl,
  field,
  result,
  children,
}: {
  number: number;
  title: string;
  action: string;
  run: () => Promise<unknown>;
  isDone?: boolean;
  isReady: boolean;
  curl: string;
  field?: ReactNode;
  /** A link to what the step created. */
  result: ReactNode;
  children: ReactNode;
}) {
  const mutation = useMutation({ mutationFn: run });
  const done = isDone || mutation.isSuccess;
  return (
    <section className="config-step" aria-label={title}>
      <Title headingLevel="h2" size="lg">
        <span className={done ? "config-done" : "config-number"}>
          {done ? <CheckCircleIcon /> : number}
        </span>
        {title}
      </Title>
      <p>{children}</p>
      <CurlLine command={curl} />
      <div className="config-step-action">
        {done ? (
          <span>Done: {result}</span>
        ) : (
          <>
            {field}
            <Button
              variant={isReady ? "primary" : "secondary"}
              isDisabled={!isReady || mutation.isPending}
              isLoading={mutation.isPending}
              onClick={() => mutation.mutate()}
            >
              {action}
            </Button>
          </>
        )}
      </div>
      {mutation.isError && <ProblemAlert problem={mutation.error} />}
    </section>
  );
}
