import {
  Alert,
  AlertActionLink,
  EmptyState,
  EmptyStateBody,
  FormSelect,
  FormSelectOption,
} from "@patternfly/react-core";
import { useNamespaces } from "../api/namespaces";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { SearchField } from "../ui/SearchField";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useSearch } from "./api";
import { InstanceMatches, ItemMatches } from "./Matches";
import "./search.css";

const DEBOUNCE_MILLIS = 350;

/** Searches the items and instance addresses of all namespaces that the user may read. */
export function SearchPage() {
  const [typed, setTyped] = useUrlState("q");
  const [namespace, setNamespace] = useUrlState("in");
  const namespaces = useNamespaces().data ?? [];
  const text = useDebounced(typed.trim(), DEBOUNCE_MILLIS);
  return (
    <Screen lists="/namespaces" title="Search">
      <div className="search-bar">
        <SearchField label="Search keys, values and addresses" value={typed} onChange={setTyped} />
        <FormSelect
          aria-label="Search in"
          value={namespace}
          onChange={(_, name) => setNamespace(name)}
        >
          <FormSelectOption value="" label="All namespaces" />
          {namespaces.map(({ name }) => (
            <FormSelectOption key={name} value={name} label={name} />
          ))}
        </FormSelect>
      </div>
      {text === "" ? (
        <EmptyState titleText="Find where something is used" headingLevel="h2">
          <EmptyStateBody>
            Enter part of an item's name, a key such as <code>db.url</code>, a value or an
            instance's address. The content of secrets is never searched.
          </EmptyStateBody>
        </EmptyState>
      ) : (
        <SearchResults text={text} namespace={namespace} />
      )}
    </Screen>
  );
}

function SearchResults({ text, namespace }: { text: string; namespace: string }) {
  const search = useSearch(text, namespace);
  return (
    <Loaded query={search}>
      {({ pages }) => {
        const items = pages.flatMap((page) => page.items);
        const instances = pages.flatMap((page) => page.instances);
        return (
          <div className="search-results" aria-busy={search.isPlaceholderData}>
            <p className="muster-subtle" role="status">
              Found {formatCount(items.length, "item")} and{" "}
              {formatCount(instances.length, "instance")}
              {search.hasNextPage && " so far"}.
            </p>
            {instances.length > 0 && <InstanceMatches matches={instances} />}
            {items.map((match) => (
              <ItemMatches key={`${match.namespace}/${match.item}`} match={match} />
            ))}
            {search.hasNextPage && (
              <Alert
                isInline
                component="p"
                variant="warning"
                title="The search stopped early. There may be more matches."
                actionLinks={
                  <AlertActionLink
                    isDisabled={search.isFetching}
                    onClick={() => void search.fetchNextPage()}
                  >
                    Continue searching
                  </AlertActionLink>
                }
              />
            )}
          </div>
        );
      }}
    </Loaded>
  );
}
