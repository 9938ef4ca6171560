import {
  Alert,
  AlertActionLink,
  Button,
  FormSelect,
  FormSelectOption,
  Label,
} from "@patternfly/react-core";
import { lazy, Suspense, useEffect, useRef, useState } from "react";
import { Code } from "../../ui/code/Code";
import type { CodeHandle } from "../../ui/code/CodeEditor";
import { formatBytes, formatCount } from "../../ui/numbers";
import { useDebounced } from "../../ui/useDebounced";
import { useSaveKey } from "../../ui/useSaveKey";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { isSame, keyOf, useDraftPreview, type Release } from "./api";
import type { ItemId } from "../../api/items";
import type { Content } from "./content";
import { DRAFTS, equalsPublished, useDraft, type Draft, type Problem } from "./drafts";
import { Download } from "./UneditableContent";
import { FORMATS, formatOfName, languageOf } from "../formats";
import { GitNotice } from "./GitNotice";
import { Problems } from "./Problems";
import { PublishDialog } from "./PublishDialog";
import { ReleaseDescription } from "./ReleaseDescription";

// Loaded lazily because it depends on CodeMirror's diff.
const loadMerge = () => import("./MergeDialog");
const MergeDialog = lazy(loadMerge);

const DEBOUNCE_MILLIS = 400;
const NO_PROBLEMS: readonly Problem[] = [];

/** Returns the item's draft, and drops it once it equals the published content. */
function useOpenDraft(key: string, published: Content): Draft | undefined {
  const draft = useDraft(key);
  const isPublished = draft !== undefined && equalsPublished(draft, published);
  useEffect(() => {
    if (isPublished) DRAFTS.drop(key);
  }, [isPublished, key]);
  return isPublished ? undefined : draft;
}

/** Edits an item's content as a draft, and publishes it. */
export function ItemEditor({
  id,
  newest,
  published,
}: {
  id: ItemId;
  newest: Release | undefined;
  published: Content & { readonly text: string };
}) {
  const key = keyOf(id);
  const canPublish = useCanPublish(id);
  const draft = useOpenDraft(key, published);
  const validation = useDraftPreview(id, useDebounced(draft, DEBOUNCE_MILLIS));
  /** The version of the draft that the publish dialog shows. */
  const [publishing, setPublishing] = useState<number>();
  /** The concurrently published content that the merge dialog shows. */
  const [merging, setMerging] = useState<Content>();
  const [line] = useUrlState("line");
  const editor = useRef<CodeHandle>(null);
  useEffect(() => {
    // Preloads the dialog, in case the server is unreachable when it is needed.
    loadMerge().catch(() => undefined);
  }, []);

  const exists = published.revision > 0;
  const contentType =
    draft?.contentType ??
    (exists ? published.contentType : (formatOfName(id.name)?.contentType ?? "text/plain"));
  const language = languageOf(contentType, id.name);
  const problems =
    draft === undefined ? NO_PROBLEMS : (draft.refused ?? validation.data?.problems ?? NO_PROBLEMS);
  const isStale = draft !== undefined && !isSame(published, draft.base);

  const write = (text: string, type: string) =>
    DRAFTS.write(key, draft?.base ?? published, text, type);
  const publish = () => {
    if (isStale) setMerging(published);
    else setPublishing(draft?.version);
  };
  const open = merging !== undefined || (draft !== undefined && publishing === draft.version);
  useSaveKey(() => {
    if (canPublish && !open) publish();
  });

  return (
    <div className="item-editing">
      <div className="item-bar">
        {!exists && (
          <FormSelect
            className="item-type"
            aria-label="Type"
            value={contentType}
            onChange={(_, type) => write(draft?.text ?? "", type)}
          >
            {FORMATS.map((format) => (
              <FormSelectOption key={format.name} value={format.contentType} label={format.name} />
            ))}
          </FormSelect>
        )}
        {draft === undefined ? (
          <span className="muster-subtle">
            {exists ? formatBytes(published.size) : "Not published yet"}
          </span>
        ) : (
          <>
            <Label color="blue">draft</Label>
            <span className="muster-subtle">
              {validation.data?.keys &&
                formatCount(validation.data.keys.length, "changed property", "changed properties")}
            </span>
            <Button variant="link" isInline onClick={() => DRAFTS.drop(key)}>
              Discard
            </Button>
          </>
        )}
        <span className="muster-spacer" />
        {exists && (
          <span className="muster-wide">
            <Download id={id} />
          </span>
        )}
        {canPublish ? (
          <Button isDisabled={draft === undefined} onClick={publish}>
            {exists ? "Publish" : "Create"} <kbd className="item-key muster-wide">Ctrl S</kbd>
          </Button>
        ) : (
          <Label>read-only</Label>
        )}
      </div>
      <GitNotice id={id} exists={exists} isSecret={newest?.secret === true} />
      {canPublish && isStale && !open && newest && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title="This item changed while you were editing"
          actionLinks={
            <AlertActionLink onClick={() => setMerging(published)}>Merge</AlertActionLink>
          }
        >
          <ReleaseDescription release={newest} /> Merge your draft to publish it.
        </Alert>
      )}
      <div className="item-editor">
        <Code
          ref={editor}
          label={`Content of ${id.name}`}
          language={language}
          value={draft?.text ?? published.text}
          marks={problems}
          line={Number.parseInt(line) || undefined}
          {...(canPublish && { onChange: (text: string) => write(text, contentType) })}
        />
      </div>
      <Problems
        problems={problems}
        isRejected={draft?.refused !== undefined}
        onPick={(position) => editor.current?.reveal(position)}
      />
      {draft && merging === undefined && publishing === draft.version && (
        <PublishDialog
          id={id}
          draft={draft}
          language={language}
          onConflict={setMerging}
          onProblem={(position) => {
            setPublishing(undefined);
            editor.current?.reveal(position);
          }}
          onClose={() => setPublishing(undefined)}
        />
      )}
      {draft && merging && (
        <Suspense>
          <MergeDialog
            theirs={merging}
            theirRelease={newest}
            draft={draft}
            language={language}
            onMerged={(text) => {
              DRAFTS.write(key, merging, text, draft.contentType);
              setMerging(undefined);
              setPublishing(DRAFTS.get(key)?.version);
            }}
            onClose={() => setMerging(undefined)}
          />
        </Suspense>
      )}
    </div>
  );
}
