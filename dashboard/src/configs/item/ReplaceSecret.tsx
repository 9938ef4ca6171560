import { Button, FormGroup, TextArea } from "@patternfly/react-core";
import { useId, useState } from "react";
import type { ItemId } from "../../api/items";
import { FormDialog } from "../../ui/FormDialog";
import { NO_CONTENT, withUtf8 } from "../../ui/pending/content";
import { PENDING, useDraft } from "../../ui/pending/store";
import type { Release } from "./api";

/** Puts a secret's new content into the pending change, without reading the current one. */
export function ReplaceSecret({ id, newest }: { id: ItemId; newest: Release }) {
  const draft = useDraft(id);
  /** Undefined while the dialog is closed. */
  const [text, setText] = useState<string>();
  const field = useId();
  const submit = (content: string) => {
    const base = { ...NO_CONTENT, text: undefined, revision: newest.revision };
    PENDING.writeText(id, base, content, withUtf8(newest.contentType));
    setText(undefined);
    PENDING.review(id.namespace);
  };
  return (
    <>
      <Button variant="secondary" onClick={() => setText("")}>
        Replace content
      </Button>
      {text !== undefined && (
        <FormDialog
          title={`Replace ${id.name}`}
          description={`This replaces the whole ${draft ? "secret and your pending edit of it" : "secret"}, so include every key that applications need.`}
          action="Continue"
          isReady={text !== ""}
          onSubmit={() => submit(text)}
          onClose={() => setText(undefined)}
        >
          <FormGroup label="New content" fieldId={field}>
            <TextArea
              id={field}
              className="muster-mono"
              rows={8}
              resizeOrientation="vertical"
              autoComplete="off"
              spellCheck={false}
              value={text}
              onChange={(_, value) => setText(value)}
            />
          </FormGroup>
        </FormDialog>
      )}
    </>
  );
}
