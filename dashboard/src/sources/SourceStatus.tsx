import {
  Alert,
  ClipboardCopy,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
  Label,
  List,
  ListItem,
  Stack,
  Title,
  type LabelProps,
} from "@patternfly/react-core";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { apiUrl } from "../api/http";
import { itemAddress, requestAddress, sourceAddress } from "../ui/addresses";
import { RelativeTime } from "../ui/time";
import type { Commit, Source } from "./api";
import { WaitingCommit } from "./WaitingCommit";
import { copyTips } from "../ui/copyTips";

const COLORS: Readonly<Record<string, LabelProps["color"]>> = {
  synced: "green",
  rejected: "orange",
  aborted: "orange",
  overridden: "orange",
  "rolled-back": "orange",
  blocked: "orange",
  halted: "red",
  failed: "red",
};

export function StateLabel({ state }: { state: string }) {
  return (
    <span role="status">
      <Label color={COLORS[state] ?? "blue"}>{state.replace("-", " ")}</Label>
    </span>
  );
}

function CommitLine({ commit }: { commit: Commit }) {
  return (
    <>
      <code title={commit.id}>{commit.id.slice(0, 10)}</code> {commit.subject}
      <div className="muster-subtle">
        {commit.author}, <RelativeTime at={commit.time} />
      </div>
    </>
  );
}

function Fact({ term, children }: { term: string; children: ReactNode }) {
  return (
    <DescriptionListGroup>
      <DescriptionListTerm>{term}</DescriptionListTerm>
      <DescriptionListDescription style={{ overflowWrap: "anywhere" }}>
        {children}
      </DescriptionListDescription>
    </DescriptionListGroup>
  );
}

function Problems({ source: { error, state, warnings } }: { source: Source }) {
  return (
    <>
      {error && (
        <Alert
          isInline
          component="p"
          variant={state === "blocked" ? "warning" : "danger"}
          title={error.message}
        >
          {error.commit && <CommitLine commit={error.commit} />}
          {error.problems.map(({ item, detail }) => (
            <p key={item + detail}>
              <code>{item}</code>: {detail}
            </p>
          ))}
          <p>
            First seen <RelativeTime at={error.since} />. Clients still get the published items.
          </p>
        </Alert>
      )}
      {warnings.length > 0 && (
        <Alert isInline component="p" variant="info" title="Warnings">
          {warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
        </Alert>
      )}
    </>
  );
}

function Labels({ source: { labels, servedLabels } }: { source: Source }) {
  if (servedLabels.length === 0) return `No other branch or tag matches ${labels.join(" ")}.`;
  return (
    <List isPlain aria-label="Spring labels">
      {servedLabels.map(({ label, namespace, state }) => (
        <ListItem key={label}>
          <Link to={sourceAddress(namespace)}>{label}</Link>{" "}
          <Label isCompact color={COLORS[state] ?? "blue"}>
            {state}
          </Label>
        </ListItem>
      ))}
    </List>
  );
}

function Unpublished({ source: { namespace, changes } }: { source: Source }) {
  return (
    <>
      <Title headingLevel="h2">Unpublished changes</Title>
      <List isPlain aria-label="Unpublished changes">
        {changes.map(({ state, items, itemCount, commits, request, reason, overtakes }, index) => (
          <ListItem key={index}>
            <Label isCompact color={COLORS[state] ?? "blue"}>
              {state}
            </Label>{" "}
            {items.join(", ")}
            {itemCount > items.length && ` and ${itemCount - items.length} more`}{" "}
            {request !== undefined && (
              <Link to={requestAddress(namespace, request)}>Request {request}</Link>
            )}
            <div className="muster-subtle">
              {commits.map(({ id, author }) => `${id.slice(0, 10)} by ${author}`).join(", ")}
            </div>
            {overtakes.length > 0 && <div>Overtakes the change to {overtakes.join(", ")}</div>}
            {reason}
          </ListItem>
        ))}
      </List>
    </>
  );
}

function Drift({ source: { namespace, drift, driftCount } }: { source: Source }) {
  return (
    <>
      <Title headingLevel="h2">Drift</Title>
      <p>
        {driftCount === 0
          ? "The items match the current commit."
          : "These items were changed outside Git. Each stays so until a commit changes its file."}
      </p>
      {driftCount > 0 && (
        <List isPlain aria-label="Drifted items">
          {drift.map(({ item, change }) => (
            <ListItem key={item}>
              <Label isCompact>{change}</Label>{" "}
              <Link to={itemAddress(namespace, item)}>{item}</Link>
            </ListItem>
          ))}
          {driftCount > drift.length && <ListItem>and {driftCount - drift.length} more</ListItem>}
        </List>
      )}
    </>
  );
}

/** A source's errors, commits, settings and drift. */
export function SourceStatus({ source }: { source: Source }) {
  const { namespace, commit, proposed, request } = source;
  return (
    <Stack hasGutter style={{ height: "auto" }}>
      <Problems source={source} />
      <WaitingCommit source={source} />
      <DescriptionList
        horizontalTermWidthModifier={{ md: "18ch" }}
        orientation={{ md: "horizontal" }}
      >
        <Fact term="Current commit">{commit ? <CommitLine commit={commit} /> : "None yet"}</Fact>
        {proposed && request !== undefined && (
          <Fact term="Proposed commit">
            <CommitLine commit={proposed} />
            <Link to={requestAddress(namespace, request)}>Change request {request}</Link>
          </Fact>
        )}
        {source.owner !== undefined && (
          <Fact term="Label of">
            <Link to={sourceAddress(source.owner)}>{source.owner}</Link>
          </Fact>
        )}
        <Fact term="Repository">{source.url}</Fact>
        <Fact term="Branch or tag">{source.ref}</Fact>
        {source.pin !== "" && <Fact term="Pinned commit">{source.pin}</Fact>}
        {source.exclude.length > 0 && (
          <Fact term="Excluded files">{source.exclude.join(", ")}</Fact>
        )}
        {source.charset.length > 0 && <Fact term="Charsets">{source.charset.join(", ")}</Fact>}
        {source.folder !== "" && <Fact term="Repository folder">{source.folder}</Fact>}
        {source.into !== "" && <Fact term="Namespace folder">{source.into}</Fact>}
        {source.repositories.map(({ name, url, ref, patterns, commit: current }) => (
          <Fact key={name} term={`Repository @${name}`}>
            <div>
              {ref} of {url}, {patterns.length > 0 ? `for ${patterns.join(", ")}` : "as a layer"}
            </div>
            {current && <CommitLine commit={current} />}
          </Fact>
        ))}
        {source.labels.length > 0 && (
          <Fact term="Spring labels">
            <Labels source={source} />
          </Fact>
        )}
        <Fact term="Polling interval">{source.intervalSeconds} s</Fact>
        {source.rollout && <Fact term="Canary steps">{source.rollout.steps}</Fact>}
        <Fact term="Push webhook">
          {source.hasWebhookSecret ? (
            <ClipboardCopy isReadOnly {...copyTips()} textAriaLabel="Webhook URL">
              {apiUrl("POST", "namespaces/{namespace}/source/webhook", { path: { namespace } })}
            </ClipboardCopy>
          ) : (
            "Set a webhook secret to sync at once after a push."
          )}
        </Fact>
      </DescriptionList>
      {source.changes.length > 0 && <Unpublished source={source} />}
      {commit && <Drift source={source} />}
    </Stack>
  );
}
