import { Button } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { Fragment, useState } from "react";
import { Link } from "react-router";
import { describeRelease, type ConfigChange } from "../api/changes";
import { resourceIn, usePermissions } from "../api/permissions";
import { itemAddress } from "../ui/addresses";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RollBackChangeDialog } from "../ui/plan/RollBackChangeDialog";
import { RelativeTime } from "../ui/time";
import { UrlTextInput } from "../ui/UrlTextInput";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useChanges, useReadableNamespaces } from "./api";
import { Diff } from "./Diff";
import { LoadOlder } from "./LoadOlder";
import { NamespaceFilter } from "./NamespaceFilter";

const DEBOUNCE_MILLIS = 300;

/** Lists configuration releases with their authors, messages and diffs. */
export function ConfigChanges() {
  const [search, setSearch] = useUrlState("find");
  const [author, setAuthor] = useUrlState("author");
  const readable = useReadableNamespaces();
  const [namespace, setNamespace] = useUrlState("namespace", readable?.[0]);
  const changes = useChanges({
    namespace,
    author: useDebounced(author, DEBOUNCE_MILLIS),
    search: useDebounced(search, DEBOUNCE_MILLIS),
  });
  return (
    <>
      <div className="events-bar">
        <SearchField label="Filter by name or message" value={search} onChange={setSearch} />
        <UrlTextInput
          aria-label="Author"
          placeholder="Author (exact match)"
          value={author}
          onChange={setAuthor}
        />
        <NamespaceFilter value={namespace} only={readable} onChange={setNamespace} />
      </div>
      <Loaded query={changes}>
        {({ pages }) => {
          const found = pages.flatMap((page) => page.changes);
          return (
            <>
              {found.length > 0 && <Changes changes={found} />}
              {found.length === 0 && !changes.hasNextPage && (
                <EmptyHelp
                  title="No matching changes"
                  curl="curl -X PUT '$ns/configs/app.yaml?author=ann&message=first' --data-binary 'a: 1'"
                >
                  Releases appear here with their author and message.
                </EmptyHelp>
              )}
              <LoadOlder query={changes} />
            </>
          );
        }}
      </Loaded>
    </>
  );
}

function Changes({ changes }: { changes: readonly ConfigChange[] }) {
  const [open, setOpen] = useUrlState("diff");
  const [rollingBack, setRollingBack] = useState<ConfigChange>();
  const { can } = usePermissions();
  return (
    <>
      <Table aria-label="Configuration changes" variant="compact" gridBreakPoint="">
        <Thead>
          <Tr>
            <Th>Change</Th>
            <Th className="muster-wide" modifier="nowrap">
              Release
            </Th>
            <Th className="muster-wide">Message</Th>
            <Th className="muster-wide">Author</Th>
            <Th>Time</Th>
            <Th screenReaderText="Diff" />
            <Th className="muster-wide" screenReaderText="Roll back" />
          </Tr>
        </Thead>
        <Tbody>
          {changes.map((change, index) => {
            const key = `${change.namespace}/${change.name}@${change.release}`;
            const isOpen = open === key;
            // The releases of one revision are adjacent, and are rolled back together.
            const canRollBack =
              changes[index - 1]?.revision !== change.revision &&
              can("publish", resourceIn(change.namespace, "configs", change.name));
            return (
              <Fragment key={key}>
                <Tr>
                  <Td modifier="breakWord">
                    <Link to={itemAddress(change.namespace, change.name)}>
                      {change.namespace}/{change.name}
                    </Link>{" "}
                    {describeRelease(change)}
                    <span className="events-narrow muster-subtle">
                      {change.author !== "" && ` by ${change.author}`}
                      {change.message !== "" && `: ${change.message}`}
                    </span>
                  </Td>
                  <Td className="muster-wide">{change.release}</Td>
                  <Td className="muster-wide muster-message" modifier="breakWord">
                    {change.message}
                  </Td>
                  <Td className="muster-wide" modifier="breakWord">
                    {change.author}
                  </Td>
                  <Td modifier="nowrap">
                    <RelativeTime at={change.at} />
                  </Td>
                  <Td modifier="fitContent">
                    <Button
                      variant="link"
                      isInline
                      aria-expanded={isOpen}
                      aria-label={`${isOpen ? "Hide" : "Diff"}: release ${change.release} of ${change.name}`}
                      onClick={() => setOpen(isOpen ? "" : key)}
                    >
                      {isOpen ? "Hide" : "Diff"}
                    </Button>
                  </Td>
                  <Td className="muster-wide" modifier="fitContent">
                    {canRollBack && (
                      <Button
                        variant="link"
                        isInline
                        aria-label={`Roll back revision ${change.revision}`}
                        onClick={() => setRollingBack(change)}
                      >
                        Roll back
                      </Button>
                    )}
                  </Td>
                </Tr>
                {isOpen && (
                  <Tr>
                    <Td colSpan={7}>
                      <Diff change={change} />
                    </Td>
                  </Tr>
                )}
              </Fragment>
            );
          })}
        </Tbody>
      </Table>
      {rollingBack && (
        <RollBackChangeDialog
          namespace={rollingBack.namespace}
          revision={rollingBack.revision}
          onClose={() => setRollingBack(undefined)}
        />
      )}
    </>
  );
}
