import { Button, FormSelect, FormSelectOption } from "@patternfly/react-core";
import PauseIcon from "@patternfly/react-icons/dist/esm/icons/pause-icon";
import PlayIcon from "@patternfly/react-icons/dist/esm/icons/play-icon";
import { useCallback, useEffect, useRef } from "react";
import { SearchField, isTyping } from "../ui/SearchField";
import { formatNumber } from "../ui/numbers";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { NamespaceFilter } from "./NamespaceFilter";
import { BRANCHES, type Branch, type TailEntry } from "./entries";
import { EntryLine, EntryTime } from "./EntryLine";
import { useTail } from "./useTail";

const NAMES: Readonly<Record<Branch, string>> = {
  configs: "Configuration",
  services: "Services",
  coordination: "Coordination",
  cluster: "Cluster",
  data: "Tree data",
};

const COLUMNS: readonly Column<TailEntry>[] = [
  { name: "Time", width: "8rem", cell: (entry) => <EntryTime entry={entry} /> },
  { name: "Event", width: "minmax(0, 1fr)", cell: (entry) => <EntryLine entry={entry} /> },
  {
    name: "Namespace",
    width: "10rem",
    wideOnly: true,
    cell: ({ namespace }) => <span title={namespace}>{namespace}</span>,
  },
  {
    name: "Revision",
    width: "7rem",
    wideOnly: true,
    cell: ({ revision }) => formatNumber(revision),
  },
];

/** Shows changes as they happen, newest first. */
export function LiveTail() {
  const [text, setText] = useUrlState("find");
  const [branch, setBranch] = useUrlState("branch");
  const [namespace, setNamespace] = useUrlState("namespace");
  const { tail, view } = useTail({ branch, namespace, text });
  const table = useRef<HTMLDivElement>(null);
  const toggle = useCallback(() => {
    if (tail.snapshot().paused) {
      tail.resume();
      table.current?.querySelector(".muster-viewport")?.scrollTo({ top: 0 });
    } else tail.pause();
  }, [tail]);

  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const plain = !event.ctrlKey && !event.metaKey && !event.altKey;
      if (event.key !== "p" || !plain || isTyping(event.target)) return;
      toggle();
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, [toggle]);

  return (
    <>
      <div className="events-bar">
        <SearchField label="Filter events" value={text} onChange={setText} />
        <FormSelect aria-label="Category" value={branch} onChange={(_, value) => setBranch(value)}>
          <FormSelectOption value="" label="All categories" />
          {BRANCHES.map((each) => (
            <FormSelectOption key={each} value={each} label={NAMES[each]} />
          ))}
        </FormSelect>
        <NamespaceFilter value={namespace} onChange={setNamespace} />
        <Button
          variant={view.paused ? "primary" : "secondary"}
          icon={view.paused ? <PlayIcon /> : <PauseIcon />}
          onClick={toggle}
        >
          {view.paused ? resumeText(view.newCount) : "Pause"}
        </Button>
      </div>
      {view.entries.length === 0 ? (
        <EmptyHelp
          title="No recent events"
          curl={`curl -N "$api/tree?recursive=true" -H 'Accept: text/event-stream'`}
        >
          {branch + namespace + text === ""
            ? "Changes appear here as they happen. To watch the same stream from a terminal:"
            : "No events match the filters. To watch all events from a terminal:"}
        </EmptyHelp>
      ) : (
        <div
          ref={table}
          // Scrolling down pauses the tail, so that rows do not move while the user reads.
          onScrollCapture={({ target }) => {
            if ((target as HTMLElement).scrollTop > 0) tail.pause();
          }}
        >
          <VirtualTable
            label="Live events"
            rows={view.entries}
            columns={COLUMNS}
            keyOf={({ key }) => key}
          />
        </div>
      )}
    </>
  );
}

function resumeText(newCount: number): string {
  return newCount === 0 ? "Resume" : `Resume (${formatNumber(newCount)} new)`;
}
