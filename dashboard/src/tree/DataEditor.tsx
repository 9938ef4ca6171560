import { ActionGroup, Button, Form, TextArea } from "@patternfly/react-core";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { Overtaken } from "../ui/Overtaken";
import { useSetData, type NodeData } from "./api";
import { formsOf, shownAs, textOf } from "./content";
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
  const [text, setText] = useState(() => textOf(before.bytes) ?? "");
  const [seen, setSeen] = useState(before.revision);
  const queries = useQueryClient();
  const setting = useSetData(path);
  const overtaken = now.revision > seen && !setting.isPending;
  const ready = !overtaken && !setting.isPending;
  const save = () => {
    if (!ready) return;
    setting.mutate(
      { text, ifRevision: seen },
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
  return (
    <Form
      onSubmit={(event) => {
        event.preventDefault();
        save();
      }}
    >
      <TextArea
        autoFocus
        aria-label="New data"
        className="muster-mono"
        rows={12}
        resizeOrientation="vertical"
        spellCheck={false}
        value={text}
        onChange={(_, value) => setText(value)}
        onKeyDown={(event) => {
          if (event.key === "s" && (event.ctrlKey || event.metaKey)) {
            event.preventDefault();
            save();
          }
        }}
      />
      {overtaken ? (
        <Overtaken
          action="Keep my changes"
          onSeen={() => {
            setting.reset();
            setSeen(now.revision);
          }}
        >
          Current data:
          <pre className="tree-content" tabIndex={0} aria-label="Current data">
            {shownAs(now.bytes, formsOf(now.bytes)[0] ?? "text").text}
          </pre>
        </Overtaken>
      ) : (
        setting.isError && <ProblemAlert problem={setting.error} title="Save failed" />
      )}
      <ActionGroup>
        <Button type="submit" isLoading={setting.isPending} isDisabled={!ready}>
          Save
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ActionGroup>
    </Form>
  );
}
