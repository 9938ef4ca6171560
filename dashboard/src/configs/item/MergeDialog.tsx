import {
  Button,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  ToggleGroup,
  ToggleGroupItem,
} from "@patternfly/react-core";
import { useState } from "react";
import { CodeDiff } from "../../ui/code/Code";
import type { Language } from "../../ui/code/language";
import type { Release } from "./api";
import { Clashes } from "./Clashes";
import type { Content } from "./content";
import type { Draft } from "./drafts";
import { clashesOf, merge, textOf, type Choice } from "./merge";
import { Named } from "./Told";

type Begin = "merged" | "mine" | "theirs";
const BEGINNINGS: readonly (readonly [Begin, string])[] = [
  ["merged", "Both changes"],
  ["mine", "Mine"],
  ["theirs", "Theirs"],
];

/** Merges a draft with a concurrent release, showing that release beside the editable result. */
export default function MergeDialog({
  theirs,
  by,
  draft,
  language,
  onMerged,
  onClose,
}: {
  theirs: Content;
  /** The concurrent release. */
  by: Release | undefined;
  draft: Draft;
  language: Language;
  onMerged: (text: string) => void;
  onClose: () => void;
}) {
  const theirText = theirs.text ?? "";
  const [merged] = useState(() => merge(draft.base.text ?? "", draft.text, theirText));
  const isGone = theirs.revision === 0;
  const [begin, setBegin] = useState<Begin>(isGone ? "mine" : "merged");
  const clashes = clashesOf(merged);
  const [choices, setChoices] = useState<readonly (Choice | undefined)[]>([]);
  const chosen = textOf(merged, choices);
  // Edits are kept per version, so that switching between versions does not lose them.
  const [edited, setEdited] = useState<{ [key in Begin]?: string | undefined }>({});
  const text = edited[begin] ?? { merged: chosen, mine: draft.text, theirs: theirText }[begin];
  const title = "Merge changes";
  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader
        title={title}
        titleIconVariant="warning"
        description={by && <Named release={by} />}
      />
      <ModalBody className="item-review item-stack">
        {!isGone && ( // A deleted item has nothing to merge with.
          <ToggleGroup aria-label="Version to publish">
            {BEGINNINGS.map(([key, name]) => (
              <ToggleGroupItem
                key={key}
                text={name}
                isSelected={begin === key}
                onChange={() => setBegin(key)}
              />
            ))}
          </ToggleGroup>
        )}
        {begin === "merged" && (
          <Clashes
            clashes={clashes}
            choices={choices}
            // Changing a choice would discard the manual edits.
            isDisabled={edited.merged !== undefined && edited.merged !== chosen}
            onChoose={(clash, choice) => {
              setChoices(clashes.map((_, index) => (index === clash ? choice : choices[index])));
              setEdited((before) => ({ ...before, merged: undefined }));
            }}
          />
        )}
        {text !== undefined && (
          <CodeDiff
            // Remounts the editor when a choice changes.
            key={choices.join()}
            before={{ title: isGone ? "Deleted" : "Current release", text: theirText }}
            after={{ title: `Result: ${nameOf(begin)}`, text }}
            language={language}
            onChange={(changed) => setEdited((before) => ({ ...before, [begin]: changed }))}
          />
        )}
      </ModalBody>
      <ModalFooter>
        <Button
          isDisabled={text === undefined}
          onClick={() => text !== undefined && onMerged(text)}
        >
          Continue
        </Button>
        <Button variant="link" onClick={onClose}>
          Back to draft
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function nameOf(begin: Begin): string {
  return BEGINNINGS.find(([key]) => key === begin)?.[1].toLowerCase() ?? "";
}
