import { Alert, Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { apiUrl, type Schemas } from "../api/http";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RelativeTime } from "../ui/time";
import { UrlTextInput } from "../ui/UrlTextInput";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useAudit, useAuditCheck } from "./api";
import { formatFacts } from "./facts";
import { KindFilter } from "./KindFilter";
import { LoadOlder } from "./LoadOlder";
import { OutcomeFilter } from "./OutcomeFilter";
import { Subject } from "./Subject";

type Entry = Schemas["AuditRecord"];

const DEBOUNCE_MILLIS = 300;

/** Lists and filters the audit log, which includes denied requests. */
export function Audit() {
  const [subject, setSubject] = useUrlState("subject");
  const [who, setWho] = useUrlState("who");
  const [action, setAction] = useUrlState("action");
  const [outcome, setOutcome] = useUrlState("outcome");
  const [kind, setKind] = useUrlState("kind");
  const [since, setSince] = useUrlState("since");
  const [until, setUntil] = useUrlState("until");
  const audit = useAudit({
    subject: useDebounced(subject, DEBOUNCE_MILLIS),
    who: useDebounced(who, DEBOUNCE_MILLIS),
    action: useDebounced(action, DEBOUNCE_MILLIS),
    outcome,
    kind,
    since,
    until,
  });
  return (
    <>
      <div className="events-bar">
        <UrlTextInput
          aria-label="Resource"
          placeholder="Resource, e.g. cart.yml"
          value={subject}
          onChange={setSubject}
        />
        <UrlTextInput aria-label="User" placeholder="User" value={who} onChange={setWho} />
        <KindFilter value={kind} onChange={setKind} />
        <UrlTextInput
          aria-label="Action"
          placeholder="Action, e.g. reveal"
          value={action}
          onChange={setAction}
        />
        <OutcomeFilter value={outcome} onChange={setOutcome} />
        <label className="events-day">
          From <UrlTextInput type="date" aria-label="From" value={since} onChange={setSince} />
        </label>
        <label className="events-day">
          To <UrlTextInput type="date" aria-label="To" value={until} onChange={setUntil} />
        </label>
      </div>
      <IntegrityCheck />
      <Loaded query={audit}>
        {({ pages }) => {
          const found = pages.flatMap((page) => page.records);
          const unresponsive = [...new Set(pages.flatMap((page) => page.silentNodes))];
          return (
            <>
              {unresponsive.length > 0 && (
                <Alert
                  isInline
                  component="p"
                  variant="warning"
                  title={`Records are incomplete: ${unresponsive.join(", ")} did not respond`}
                />
              )}
              {found.length > 0 && <Records records={found} search={subject} />}
              {found.length === 0 && unresponsive.length === 0 && !audit.hasNextPage && (
                <EmptyHelp title="No matching audit records" curl="curl '$api/audit?action=config'">
                  The audit log records changes, reveals of secrets and denied requests.
                </EmptyHelp>
              )}
              <LoadOlder query={audit} />
            </>
          );
        }}
      </Loaded>
    </>
  );
}

/**
 * Verifies the integrity of the audit log. This reads the whole log, so it runs only on request.
 */
function IntegrityCheck() {
  const check = useAuditCheck();
  return (
    <>
      <p>
        <Button
          variant="link"
          isInline
          isLoading={check.isFetching}
          onClick={() => void check.refetch()}
        >
          Verify integrity
        </Button>
        {" · "}
        <a href={apiUrl("GET", "audit/export")} download>
          Export all
        </a>
      </p>
      {check.isError && <ProblemAlert problem={check.error} />}
      {check.data !== undefined && <IntegrityResult checked={check.data} />}
    </>
  );
}

function IntegrityResult({
  checked: { nodes, silentNodes },
}: {
  checked: Schemas["CheckedJournals"];
}) {
  const broken = nodes.filter(({ fault }) => fault !== undefined);
  const problems = [
    ...broken.map(({ node, fault }) => `${node}: ${fault}`),
    ...nodes.flatMap(({ gaps }) => gaps.map(describeGap)),
    ...silentNodes.map((node) => `${node} did not respond`),
  ];
  return (
    <Alert
      isInline
      component="p"
      variant={broken.length > 0 ? "danger" : problems.length > 0 ? "warning" : "success"}
      title={
        problems.join("; ") || `Audit log verified on ${nodes.map(({ node }) => node).join(", ")}`
      }
    />
  );
}

function describeGap({ node, action, facts }: Entry): string {
  return action === "audit.gap"
    ? `${node} stopped uncleanly, and may lack records after revision ${facts.afterRevision} through ${facts.throughRevision}`
    : `${node} could not write ${facts.records} records`;
}

function Records({ records, search }: { records: readonly Entry[]; search: string }) {
  return (
    <Table aria-label="Audit log" variant="compact">
      <Thead>
        <Tr>
          <Th>Time</Th>
          <Th>User</Th>
          <Th>Action</Th>
          <Th>Resource</Th>
          <Th modifier="nowrap">Outcome</Th>
          <Th>Source</Th>
        </Tr>
      </Thead>
      <Tbody>
        {records.map((record) => (
          <Tr key={`${record.node}/${record.number}`}>
            <Td dataLabel="Time" modifier="nowrap">
              <RelativeTime at={record.at} />
            </Td>
            <Td dataLabel="User" modifier="breakWord">
              <Actor record={record} />
            </Td>
            <Td dataLabel="Action">{record.action}</Td>
            <Td dataLabel="Resource" modifier="breakWord">
              <div>
                <Subject subject={record.subject} />
                {record.message !== undefined && (
                  <span className="muster-message muster-subtle"> {record.message}</span>
                )}
                {(record.subject === "audit" || "weights" in record.facts) && (
                  <span className="muster-subtle"> {formatFacts(record.facts)}</span>
                )}
                <Items record={record} search={search} />
              </div>
            </Td>
            <Td dataLabel="Outcome">
              <div>
                <Label
                  isCompact
                  color={OUTCOMES[record.outcome]}
                  title={record.facts.why ?? record.code ?? ""}
                >
                  {record.outcome}
                </Label>
              </div>
            </Td>
            <Td dataLabel="Source" title={`Handled by ${record.node}`}>
              {record.from}
            </Td>
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}

const OUTCOMES = { done: "green", refused: "red", failed: "orange", unknown: "grey" } as const;

/** Shows the authenticated identity, and the self-declared name if that differs. */
function Actor({ record: { who, author, from, node, action, facts, outcome } }: { record: Entry }) {
  if (from === undefined) return node; // The node acted on its own.
  if (who === undefined) {
    // A sign-in has no identity yet, but its success proves the name.
    if (facts.user !== undefined && action === "sign-in" && outcome === "done") return facts.user;
    const claimed = author ?? facts.user;
    return (
      <span className="muster-subtle">
        anonymous{claimed !== undefined && `, claiming to be ${claimed}`}
      </span>
    );
  }
  return (
    <div>
      {who}
      {author !== undefined && author !== who && (
        <span className="muster-subtle"> on behalf of {author}</span>
      )}
    </div>
  );
}

const ITEMS_SHOWN = 3;

/** Lists the items of a record, starting with those that the user has searched for. */
function Items({ record: { subject, items = [] }, search }: { record: Entry; search: string }) {
  const [isExpanded, setExpanded] = useState(false);
  if (items.length === 1 && items[0] === subject) return null;
  // A search such as `shop/cart.yml` leaves out the middle of the item's path.
  const name = search.slice(search.indexOf("/") + 1).toLowerCase();
  const rank = (item: string) => (item.toLowerCase().includes(name) ? 0 : 1);
  const sorted = [...items].sort((a, b) => rank(a) - rank(b));
  return (
    <>
      {(isExpanded ? sorted : sorted.slice(0, ITEMS_SHOWN)).map((item) => (
        <div key={item}>
          <Subject subject={item} />
        </div>
      ))}
      {items.length > ITEMS_SHOWN && (
        <Button variant="link" isInline onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? "Show fewer" : `Show ${items.length - ITEMS_SHOWN} more`}
        </Button>
      )}
    </>
  );
}
