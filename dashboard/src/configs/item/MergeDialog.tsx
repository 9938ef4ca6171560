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
import { useUnsaved } from "../../ui/unsaved";
import type { Release } from "./api";
import { Conflicts } from "./Conflicts";
import type { Content } from "../../ui/pending/content";
import type { TextDraft } from "../../ui/pending/store";
import { conflictsOf, merge, mergedText, type Choice } from "./merge";
import { ReleaseDescription } from "./ReleaseDescription";

type Version = "merged" | "mine" | "theirs";
const VERSIONS: readonly (readonly [Version, string])[] = [
  ["merged", "Both changes"],
  ["mine", "Mine"],
  ["theirs", "Theirs"],
];

/** Merges a draft with a concurrent release, showing that release beside the editable result. */
export default function MergeDialog({
  theirs,
  theirRelease,
  draft,
  language,
  onMerged,
  onClose,
}: {
  theirs: Content;
  /** The concurrent release. */
  theirRelease: Release | undefined;
  draft: TextDraft;
  language: Language;
  onMerged: (text: string) => void;
  onClose: () => void;
}) {
  const theirText = theirs.text ?? "";
  const [merged] = useState(() => merge(draft.base.text ?? "", draft.text, theirText));
  const isDeleted = theirs.revision === 0;
  const [version, setVersion] = useState<Version>(isDeleted ? "mine" : "merged");
  const conflicts = conflictsOf(merged);
  const [choices, setChoices] = useState<readonly (Choice | undefined)[]>([]);
  const resolved = mergedText(merged, choices);
  // Edits are kept per version, so that switching between versions does not lose them.
  const [edited, setEdited] = useState<{ [key in Version]?: string | undefined }>({});
  const text =
    edited[version] ?? { merged: resolved, mine: draft.text, theirs: theirText }[version];
  const mayClose = useUnsaved(VERSIONS.some(([key]) => edited[key] !== undefined));
  const title = "Merge changes";
  return (
    <Modal isOpen variant="large" onClose={() => mayClose() && onClose()} aria-label={title}>
      <ModalHeader
        title={title}
        titleIconVariant="warning"
        description={theirRelease && <ReleaseDescription release={theirRelease} />}
      />
      <ModalBody className="item-review item-stack">
        {!isDeleted && ( // A deleted item has nothing to merge with.
          <ToggleGroup aria-label="Version to publish">
            {VERSIONS.map(([key, name]) => (
              <ToggleGroupItem
                key={key}
                text={name}
                isSelected={version === key}
                onChange={() => setVersion(key)}
              />
            ))}
          </ToggleGroup>
        )}
        {version === "merged" && (
          <Conflicts
            conflicts={conflicts}
            choices={choices}
            // Changing a choice would discard the manual edits.
            isDisabled={edited.merged !== undefined && edited.merged !== resolved}
            onChoose={(conflict, choice) => {
              setChoices(
                conflicts.map((_, index) => (index === conflict ? choice : choices[index])),
              );
              setEdited((before) => ({ ...before, merged: undefined }));
            }}
          />
        )}
        {text !== undefined && (
          <CodeDiff
            // Remounts the editor when a choice changes.
            key={choices.join()}
            before={{ title: isDeleted ? "Deleted" : "Current release", text: theirText }}
            after={{ title: `Result: ${nameOf(version)}`, text }}
            language={language}
            onChange={(changed) => setEdited((before) => ({ ...before, [version]: changed }))}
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

function nameOf(version: Version): string {
  return VERSIONS.find(([key]) => key === version)?.[1].toLowerCase() ?? "";
}
