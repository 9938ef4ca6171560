import { ActionGroup, Button, Form } from "@patternfly/react-core";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { Code } from "../ui/code/Code";
import { ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { ConcurrentChange } from "../ui/ConcurrentChange";
import { decode, encode } from "../ui/pending/content";
import { useUnsaved } from "../ui/unsaved";
import { useSaveKey } from "../ui/useSaveKey";
import { useSetData, type NodeData } from "./api";
import { formatsOf, formatData } from "./content";
import { nameOf } from "./folders";

/** Edits a node's data. The user must acknowledge a concurrent write before overwriting it. */
export function DataEditor({
  path,
  before,
  now,
  onClose,
}: {
  path: string;
  /** The data when editing began. */
  before: NodeData;
  /** The latest known data. */
  now: NodeData;
  onClose: () => void;
}) {
  const [{ text: original = "", lineBreak }] = useState(() => decode(before.bytes));
  const [text, setText] = useState(original);
  useUnsaved(text !== original);
  const [baseRevision, setBaseRevision] = useState(before.revision);
  const queries = useQueryClient();
  const saving = useSetData(path);
  const isStale = now.revision > baseRevision && !saving.isPending;
  const ready = !isStale && !saving.isPending;
  const save = () => {
    if (!ready) return;
    saving.mutate(
      { text: encode(text, lineBreak), ifRevision: baseRevision },
      {
        onSuccess: () => {
          notify(`${nameOf(path)} saved`);
          onClose();
        },
        onError: (problem) => {
          // A concurrent write happened, and its event has not arrived yet.
          if (problem.status === 412) void queries.invalidateQueries({ queryKey: ["tree"] });
        },
      },
    );
  };
  useSaveKey(save);
  return (
    <Form
      onSubmit={(event) => {
        event.preventDefault();
        save();
      }}
    >
      <div className="tree-editor">
        <Code autoFocus label="New data" language="text" value={text} onChange={setText} />
      </div>
      {isStale ? (
        <ConcurrentChange
          action="Keep my changes"
          onAcknowledge={() => {
            saving.reset();
            setBaseRevision(now.revision);
          }}
        >
          Current data:
          <pre className="tree-content" tabIndex={0} aria-label="Current data">
            {formatData(now.bytes, formatsOf(now.bytes)[0] ?? "text").text}
          </pre>
        </ConcurrentChange>
      ) : (
        saving.isError && <ProblemAlert problem={saving.error} title="Save failed" />
      )}
      <ActionGroup>
        <Button type="submit" isLoading={saving.isPending} isDisabled={!ready}>
          Save
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ActionGroup>
    </Form>
  );
}
