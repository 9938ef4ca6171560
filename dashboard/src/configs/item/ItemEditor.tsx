import {
  Alert,
  AlertActionLink,
  Button,
  FormSelect,
  FormSelectOption,
  Label,
} from "@patternfly/react-core";
import { lazy, useEffect, useRef, useState } from "react";
import { Deferred } from "../../ui/Deferred";
import { Code } from "../../ui/code/Code";
import type { CodeHandle } from "../../ui/code/CodeEditor";
import { formatBytes, formatCount, formatList } from "../../ui/numbers";
import { useDebounced } from "../../ui/useDebounced";
import { useSaveKey } from "../../ui/useSaveKey";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { isSame, useDraftPreview, type Problem, type Release } from "./api";
import type { ItemId } from "../../api/items";
import type { Content } from "../../ui/pending/content";
import { hasText, PENDING, useDraft, type TextDraft } from "../../ui/pending/store";
import { Download } from "./UneditableContent";
import { FORMATS, formatOfName, languageOf } from "../formats";
import { GitNotice } from "./GitNotice";
import { Problems } from "./Problems";
import { ReleaseDescription } from "./ReleaseDescription";

// Loaded lazily because it depends on CodeMirror's diff.
const loadMerge = () => import("./MergeDialog");
const MergeDialog = lazy(loadMerge);

const DEBOUNCE_MILLIS = 400;
const NO_PROBLEMS: readonly Problem[] = [];

/**
 * Returns the item's pending text. It follows a release that leaves the content as it was, and ends
 * once it is published.
 */
function useTextDraft(id: ItemId, published: Content): TextDraft | undefined {
  const any = useDraft(id);
  const draft = hasText(any) ? any : undefined;
  const isPublished =
    draft !== undefined &&
    draft.fields === undefined &&
    isSame({ ...published, text: draft.text, contentType: draft.contentType }, published) &&
    published.revision > 0;
  // The draft of a change request knows only the revision of its base.
  const isOnPublished =
    draft !== undefined &&
    (draft.base.revision === published.revision
      ? draft.base.text === undefined
      : isSame(draft.base, published));
  useEffect(() => {
    if (draft && (isPublished || isOnPublished)) {
      PENDING.writeText(id, published, draft.text, draft.contentType);
    }
  }, [id, published, draft, isPublished, isOnPublished]);
  return isPublished ? undefined : draft;
}

/** Edits an item's content as a part of the pending change. */
export function ItemEditor({
  id,
  newest,
  published,
}: {
  id: ItemId;
  newest: Release | undefined;
  published: Content & { readonly text: string };
}) {
  const canPublish = useCanPublish(id);
  const draft = useTextDraft(id, published);
  const { values = [], fields } = useDraft(id) ?? {};
  const isPending = draft !== undefined || values.length > 0 || fields !== undefined;
  const validation = useDraftPreview(id, useDebounced(draft, DEBOUNCE_MILLIS));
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
  const problems = (draft && validation.data?.problems) ?? NO_PROBLEMS;
  const isStale =
    draft !== undefined &&
    draft.base.revision !== published.revision &&
    !isSame(published, draft.base);

  const write = (text: string, type: string) =>
    PENDING.writeText(id, draft?.base ?? published, text, type);
  const publish = () => {
    if (isStale) setMerging(published);
    else PENDING.review(id.namespace);
  };
  useSaveKey(() => {
    if (canPublish && merging === undefined && PENDING.inReview() === undefined) publish();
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
        {!isPending ? (
          <span className="muster-subtle">
            {exists ? formatBytes(published.size) : "Not published yet"}
          </span>
        ) : (
          <>
            <Label color="blue">{fields?.delete ? "to be deleted" : "draft"}</Label>
            <span className="muster-subtle">
              {draft &&
                validation.data?.keys &&
                formatCount(validation.data.keys.length, "changed property", "changed properties")}
            </span>
            <Button variant="link" isInline onClick={() => PENDING.discardDraft(id)}>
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
          <Button isDisabled={!isPending} onClick={publish}>
            {exists ? "Publish" : "Create"} <kbd className="item-key muster-wide">Ctrl S</kbd>
          </Button>
        ) : (
          <Label>read-only</Label>
        )}
      </div>
      <GitNotice id={id} exists={exists} isSecret={newest?.secret === true} />
      {values.length > 0 && (
        <Alert
          isInline
          component="p"
          variant="info"
          title={`Your pending edit of ${formatList(values.map(({ key }) => key))} applies on top of this text.`}
        />
      )}
      {canPublish && isStale && merging === undefined && newest && (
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
      <Problems problems={problems} onPick={(position) => editor.current?.reveal(position)} />
      {draft && merging && (
        <Deferred onClose={() => setMerging(undefined)}>
          <MergeDialog
            theirs={merging}
            theirRelease={newest}
            draft={draft}
            language={language}
            onMerged={(text) => {
              PENDING.writeText(id, merging, text, draft.contentType);
              setMerging(undefined);
              PENDING.review(id.namespace);
            }}
            onClose={() => setMerging(undefined)}
          />
        </Deferred>
      )}
    </div>
  );
}
